package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects conflicts between published ports. Two services may share a host-mode port, because the
 * scheduler keeps them apart. An ingress port belongs to one service.
 */
public final class PublishedPorts {
  private PublishedPorts() {}

  /** Returns a rejection if a service other than {@code self} has one of the spec's ports. */
  public static Optional<Rejection> conflict(
      ClusterState state, ServiceSpec spec, Optional<Service> self) {
    List<PortConfig> wanted = spec.portsOrEmpty();
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    return state.services().stream()
        .filter(other -> self.filter(own -> own.id().equals(other.id())).isEmpty())
        .flatMap(other -> conflicts(wanted, other).stream())
        .findFirst();
  }

  /** Returns a rejection if that service has one of the ports. */
  public static Optional<Rejection> conflicts(List<PortConfig> wanted, Service other) {
    return Stream.concat(
            other.spec().portsOrEmpty().stream(), other.endpoint().portsOrEmpty().stream())
        .filter(taken -> wanted.stream().anyMatch(port -> collide(port, taken)))
        .findFirst()
        .map(taken -> refusal(taken, other));
  }

  private static boolean collide(PortConfig a, PortConfig b) {
    return a.publishedPortOrZero() != 0
        && a.publishedPortOrZero() == b.publishedPortOrZero()
        && a.protocolOrDefault() == b.protocolOrDefault()
        && (isIngress(a) || isIngress(b));
  }

  private static boolean isIngress(PortConfig port) {
    return port.publishModeOrDefault() == PublishMode.INGRESS;
  }

  private static Rejection refusal(PortConfig taken, Service other) {
    return Rejection.invalidArgument(
        "port '"
            + taken.publishedPortOrZero()
            + "' is already in use by service '"
            + other.name()
            + "' ("
            + other.id()
            + ") as "
            + (isIngress(taken) ? "an ingress port" : "a host-published port")
            + taken
                .hostIp()
                .map(ip ->
                    " on "
                        + ip
                        + ", which takes the number at all addresses: give one of them another number")
                .orElse(""));
  }
}
