package dev.waggle.manager.adapter.rest.network;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.Optional;

/** Adds a subnet to the ingress network while services run. */
@RestResource
@Path(Paths.ENLARGE_INGRESS)
public class IngressResource {
  private final Proposals proposals;

  @Inject
  public IngressResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public IngressExtensions.Extension enlarge(byte[] body) {
    return proposals.submit(
        IngressExtensions.enlarge(
            body.length == 0
                ? new IngressExtensions.Enlargement(Optional.empty())
                : RequestBody.decode(body, IngressExtensions.Enlargement.class)));
  }
}
