package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.Proposals;
import dev.waggle.manager.core.payload.ConfigCommands;
import dev.waggle.manager.core.query.ConfigList;
import dev.waggle.manager.core.query.References;
import dev.waggle.model.object.Config;
import dev.waggle.model.spec.ConfigSpec;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import java.util.List;

/** {@code /configs}. */
@RestResource
@Path("/configs")
public class ConfigsResource extends PayloadResource<ConfigSpec> {
  @Inject
  public ConfigsResource(Proposals proposals) {
    super(proposals, "config", ConfigSpec.class);
  }

  @GET
  public List<Config> list(@QueryParam("filters") @DefaultValue("") String filters) {
    return ConfigList.of(proposals.read(), FilterParameter.parse(filters)).orThrow();
  }

  @GET
  @Path("{id}")
  public Config inspect(@PathParam("id") String id) {
    return References.config(proposals.read(), id).orThrow();
  }

  @Override
  String store(ConfigSpec spec) {
    return proposals.submit(ConfigCommands.create(spec)).value();
  }

  @Override
  Command<?> updateCommand(String id, long version, ConfigSpec spec) {
    return ConfigCommands.update(id, version, spec);
  }

  @Override
  Command<?> removeCommand(String id) {
    return ConfigCommands.remove(id);
  }
}
