package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.NetworkUse;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.Some;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.PortConfig;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The swarm's networks, and its published ports. */
public record NetworksView(
    long index, Frame frame, List<OpenPort> ports, int morePorts, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final int MAX_PORTS = 100;

  /**
   * One network.
   *
   * @param containers the number of standalone containers
   */
  public record Row(
      String id,
      String name,
      Optional<String> stack,
      Health health,
      String driver,
      List<String> subnets,
      long used,
      long size,
      String text,
      boolean ingress,
      boolean attachable,
      boolean internal,
      boolean encrypted,
      Some services,
      long tasks,
      int containers,
      Optional<String> why,
      Instant created) {}

  private record Published(ServiceHealth service, PortConfig port) {}

  static NetworksView of(SwarmHealth swarmHealth, ViewQuery query) {
    Optional<ServiceHealth> service = query.service().map(swarmHealth::service);
    Window.Page<NetworkUse> page =
        Window.paginate(
            query,
            swarmHealth.networks(),
            use ->
                query.matchesHealth(use.health())
                    && query.matchesStack(use.stack())
                    && query.matchesText(use.network().key(), use.name())
                    && service
                        .map(one -> ServiceDetail.isAmong(one.service(), use.services()))
                        .orElse(true),
            query.sort().equals("used")
                ? Comparator.comparingDouble(NetworkUse::fullness).reversed()
                : Comparator.comparing(NetworkUse::name));
    List<Published> ports =
        swarmHealth.services().stream()
            .flatMap(one ->
                one.service().endpoint().portsOrEmpty().stream()
                    .map(port -> new Published(one, port)))
            .sorted(Comparator.comparingLong(one -> one.port().publishedPortOrZero()))
            .toList();
    return new NetworksView(
        swarmHealth.index(),
        swarmHealth.frame(),
        ports.stream()
            .limit(MAX_PORTS)
            .map(one -> OpenPort.of(swarmHealth, one.service(), one.port()))
            .toList(),
        Math.max(0, ports.size() - MAX_PORTS),
        page.window(),
        page.rows(use -> row(swarmHealth.state(), use)));
  }

  static Row row(ClusterState state, NetworkUse use) {
    Network network = use.network();
    NetworkSpec spec = network.spec();
    return new Row(
        network.key(),
        use.name(),
        use.stack(),
        use.health(),
        Overlay.usesOverlayDriver(network)
            ? OverlayLabels.DRIVER
            : Texts.cut(spec.driverConfiguration().flatMap(Driver::name).orElse("")),
        use.overlay().stream()
            .flatMap(overlay -> overlay.pools().configs().stream())
            .flatMap(pool -> pool.subnet().stream())
            .toList(),
        use.used(),
        use.size(),
        use.text(),
        spec.isIngress(),
        spec.isAttachable(),
        spec.isInternal(),
        use.overlay().filter(Overlay::isEncrypted).isPresent(),
        Some.of(use.services().stream().map(Service::name)),
        state.allocations().tasksOn(network.id()).count(),
        spec.isAttachable() ? StandaloneAttachments.on(state, network.id()).size() : 0,
        use.why(),
        network.createdAt());
  }
}
