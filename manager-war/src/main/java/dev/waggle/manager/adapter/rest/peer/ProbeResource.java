package dev.waggle.manager.adapter.rest.peer;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.membership.cluster.MachineProbe;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.ProbeAnswer;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;
import java.util.List;
import java.util.stream.Stream;

/** Probes machines for another manager, which wants to know whether they are alive. */
@RestResource
@Path(Paths.PROBE)
public class ProbeResource {
  private final MachineProbe probe;

  @Inject
  public ProbeResource(MachineProbe probe) {
    this.probe = probe;
  }

  @GET
  public ProbeAnswer probe(
      @Context SecurityContext caller,
      @QueryParam("address") @DefaultValue("") String address,
      @QueryParam("also") List<String> also) {
    CallerNode.manager(caller);
    if (also.size() >= ProbeAnswer.MAX_MACHINES) {
      throw new RejectedException(
          Rejection.invalidArgument("too many machines: at most " + ProbeAnswer.MAX_MACHINES));
    }
    List<Boolean> answers = probe.probe(Stream.concat(Stream.of(address), also.stream()).toList());
    return new ProbeAnswer(answers.getFirst(), answers.subList(1, answers.size()));
  }
}
