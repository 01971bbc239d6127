package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.Fields;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.Optional;

/** The one-off jobs of {@code waggle stack run}. Docker's routes inspect and remove them. */
@RestResource
@Path(Paths.RUNS + "/{name}")
public class RunsResource {
  /** The job's service. */
  public record OneOffJob(ServiceId id) {}

  private final Proposals proposals;
  private final NodeDisks disks;

  @Inject
  public RunsResource(Proposals proposals, NodeDisks disks) {
    this.disks = disks;
    this.proposals = proposals;
  }

  @POST
  @Path("create")
  public OneOffJob create(@PathParam("name") String name, byte[] body) {
    RunRequest request = Fields.strict(body, RunRequest.class);
    ClusterState state = proposals.read();
    KeyScope.of(proposals)
        .key()
        .ifPresent(_ -> KeyScope.of(proposals).service(state, request.service()));
    Optional<Inventory> inventory =
        OneOffCommands.queryBefore(state, request)
            .map(query -> disks.ask(state.nodes().values(), query));
    return submit(name, true, OneOffCommands.create(name, request, inventory));
  }

  @POST
  @Path("start/{id}")
  public OneOffJob start(@PathParam("name") String name, @PathParam("id") String task) {
    return submit(name, false, OneOffCommands.start(name, task));
  }

  @POST
  @Path("renew")
  public OneOffJob renew(@PathParam("name") String name) {
    return submit(name, false, OneOffCommands.renew(name));
  }

  private OneOffJob submit(String name, boolean isNew, Command<ServiceId> command) {
    return new OneOffJob(proposals.submit(KeyScope.of(proposals).onRun(name, isNew, command)));
  }
}
