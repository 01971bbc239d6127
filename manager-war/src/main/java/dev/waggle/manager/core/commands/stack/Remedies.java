package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/** What resolves the refusals that keep Docker's words, which name no way out. Empty for others. */
final class Remedies {
  private Remedies() {}

  static String ofService(Stack stack, DesiredStack wanted, ServiceSpec spec, Rejection refusal) {
    ClusterState state = stack.state();
    Optional<Rejection> given = Optional.of(refusal);
    if (stack.services().stream()
        .filter(other -> !wanted.removes(other.name()))
        .filter(other ->
            wanted.services().stream().noneMatch(one -> one.nameOrEmpty().equals(other.name())))
        .anyMatch(other -> given.equals(PublishedPorts.conflicts(spec.portsOrEmpty(), other)))) {
      return "That service is no longer in the file, as after a rename: add --prune, without --no-prune, to remove it";
    }
    if (given.equals(
        PublishedPorts.conflict(state, spec, state.serviceNamed(spec.nameOrEmpty())))) {
      return "Publish another number in ports, or remove the port from that service first";
    }
    if (!given.equals(NetworkTargets.refusal(state, spec))) {
      return "";
    }
    return has(refusal, StoreCode.FAILED_PRECONDITION)
        ? "Run \"docker network create --driver overlay --ingress ingress\", or give its ports mode: host"
        : "Name another network in its networks";
  }

  static String ofNetwork(Rejection refusal) {
    return has(refusal, StoreCode.RESOURCE_EXHAUSTED)
        ? ""
        : "Correct its name, driver, ipam or driver_opts in the top-level networks";
  }

  static String ofPayload(Rejection refusal) {
    return has(refusal, StoreCode.RESOURCE_EXHAUSTED)
        ? "Remove unused ones with \"docker secret rm\" and \"docker config rm\""
        : "";
  }

  private static boolean has(Rejection refusal, StoreCode code) {
    return refusal instanceof Rejection.ByStore store && store.code() == code;
  }
}
