package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A container's link to a low-MTU overlay, which also carries its external traffic. Docker gives it
 * a second link for that. Here the link gets the uplink's MTU, and the route to the overlay keeps
 * the low one.
 *
 * @param device its name in the container
 * @param mtu that of the machine's uplink
 */
public record WideLink(NetworkRow network, String device, String ip, int mtu) {

  /** Selects the host's routes to such links. */
  public static final String ROUTES = "table " + HostRoutes.OVERLAYS + " proto 189";

  /** The MTU of an overlay on Ethernet. Protocols that cannot fragment are designed to fit it. */
  private static final int USUAL_MTU = 1_450;

  public static boolean isNeededOn(NetworkRow network) {
    return network.mtu() < USUAL_MTU && !network.internal();
  }

  /** Requires TCP-only ports, since UDP replies would cross the overlay with the larger MTU. */
  public boolean isAllowedIn(MeshPlan plan) {
    return plan.localMembers().stream()
        .filter(member -> member.addressOn(network.id()).filter(ip::equals).isPresent())
        .flatMap(member -> member.ports().stream())
        .allMatch(port -> port.protocol() == PortProtocol.TCP);
  }

  /** Lines for {@code ip -batch} in the container. They may be repeated. */
  public List<String> steps() {
    List<String> steps = new ArrayList<>();
    steps.add(
        "route change %s dev %s proto kernel scope link src %s mtu %s"
            .formatted(network.subnet(), device, ip, network.mtu()));
    // The metric beats the kernel's route. Without the lock its MTU would follow the link's.
    network
        .ipv6()
        .ifPresent(pool ->
            steps.add(
                "route replace %s dev %s metric 255 mtu lock %s"
                    .formatted(pool.subnet(), device, network.mtu())));
    steps.add("link set dev " + device + " mtu " + mtu);
    return steps;
  }

  /** Returns the host's routes to the link. The bridge keeps its low MTU for remote peers. */
  public Stream<String> routes() {
    return Stream.concat(Stream.of(ip), network.ipv6().stream().map(pool -> pool.address(ip)))
        .map(to ->
            "%s dev %s %s mtu lock %s".formatted(to, Devices.bridge(network.id()), ROUTES, mtu));
  }
}
