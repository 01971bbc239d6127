package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.spec.network.PortProtocol;
import java.util.stream.Collectors;

/**
 * The reason why an allocation for a service or task failed.
 *
 * @param space the number space that is exhausted; any change of networks may also help
 * @param text the error for the task's status
 */
record Shortage(String space, String text) {
  static Shortage ofNetwork(String text) {
    return new Shortage(AllocatedNumber.SUBNETS, text);
  }

  static Shortage ofAddresses(Overlay overlay, NumberPool exhaustedPool) {
    boolean isIngress = overlay.network().spec().isIngress();
    String prune =
        overlay.network().spec().isAttachable()
            ? "remove its stopped containers with docker container prune on each node, "
            : "";
    String advice =
        exhaustedPool
            .pinnedBy()
            .map(node ->
                "the absent node "
                    + node
                    + " may still send traffic to the unused ones: start or unlock it, or remove"
                    + " it with docker node rm")
            .map(text -> isIngress ? text + ", or " + IngressExtensions.ADVICE : text)
            .orElse(
                isIngress
                    ? IngressExtensions.ADVICE
                    : prune + "run fewer tasks on it, or create it with a larger --subnet");
    return new Shortage(
        AllocatedNumber.addresses(overlay.id()),
        "network "
            + overlay.network().name()
            + ": no free address in "
            + overlay.pools().ipv4().stream()
                .map(pool -> pool.range().toString())
                .collect(Collectors.joining(", "))
            + ": "
            + advice);
  }

  static Shortage ofPorts(PortProtocol protocol) {
    return new Shortage(
        AllocatedNumber.ports(protocol),
        "no free port from "
            + Pools.FIRST_PORT
            + " to "
            + Pools.LAST_PORT
            + ": specify the published port");
  }
}
