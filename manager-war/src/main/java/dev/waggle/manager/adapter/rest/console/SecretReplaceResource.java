package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.WaggleWrites;
import dev.waggle.manager.core.commands.payload.Replaced;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.SecretId;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** Replaces a secret's data, and updates every service that uses it. */
@RestResource
@Path(Paths.REPLACE_SECRET)
public class SecretReplaceResource {
  private final Proposals proposals;

  @Inject
  public SecretReplaceResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public ReplaceAnswer replace(@PathParam("id") String id, byte[] body) {
    Replaced replaced = proposals.submit(WaggleWrites.replaceSecret(id, body));
    return ReplaceAnswer.of(replaced, proposals.stale().servicesUsing(new SecretId(replaced.id())));
  }
}
