package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.NetworkUse;
import dev.waggle.manager.core.reading.health.NodeHealth;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The console page of one network. Its rows are services, tasks and standalone containers. */
public record NetworkView(
    long index, Frame frame, NetworksView.Row network, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final List<String> KINDS = List.of("service", "task", "container");

  /**
   * An object attached to the network.
   *
   * @param kind service, task or container
   * @param address its IP address; for a service, the virtual IP
   */
  public record Row(
      String id,
      String kind,
      String name,
      Optional<String> service,
      Optional<String> node,
      Optional<String> address) {}

  static NetworkView of(SwarmHealth swarmHealth, ViewQuery query) {
    NetworkId id = References.network(swarmHealth.state(), query.id()).orThrow().id();
    NetworkUse use =
        swarmHealth.networks().stream()
            .filter(one -> one.network().id().equals(id))
            .findFirst()
            .orElseThrow(() -> new RejectedException(Rejection.notFound("network", query.id())));
    List<Row> all = new ArrayList<>();
    for (Service service : use.services()) {
      all.add(
          new Row(
              service.key(),
              "service",
              service.name(),
              Optional.of(service.name()),
              Optional.empty(),
              service.endpoint().vipOn(id).map(Ipv4::withoutLength)));
    }
    all.sort(Comparator.comparing(Row::name));
    for (ServiceHealth service : swarmHealth.services()) {
      service
          .replicas()
          .attempts()
          .forEach(attempt -> task(swarmHealth, id, service, attempt.task()).ifPresent(all::add));
    }
    swarmHealth.nodes().forEach(node -> containers(id, node).forEach(all::add));
    Window.Page<Row> page =
        Window.paginate(
            query,
            all,
            row ->
                query.matchesText(
                    row.id(), row.name(), row.node().orElse(""), row.address().orElse("")),
            Comparator.comparingInt(row -> KINDS.indexOf(row.kind())));
    return new NetworkView(
        swarmHealth.index(),
        swarmHealth.frame(),
        NetworksView.row(swarmHealth.state(), use),
        page.window(),
        page.rows(row -> row));
  }

  private static Optional<Row> task(
      SwarmHealth swarmHealth, NetworkId id, ServiceHealth service, Task task) {
    return task.attachmentsOrEmpty().stream()
        .filter(on -> on.network().id().equals(id) && !task.state().isTerminal())
        .findFirst()
        .map(on ->
            new Row(
                task.key(),
                "task",
                TasksView.name(swarmHealth, service, task),
                Optional.of(service.name()),
                task.nodeId().map(swarmHealth::nameOf),
                on.addresses().stream().findFirst().map(Ipv4::withoutLength)));
  }

  private static Stream<Row> containers(NetworkId id, NodeHealth node) {
    return StandaloneAttachments.of(node.node()).stream()
        .flatMap(container ->
            container.addresses().stream()
                .filter(at -> at.network().equals(id))
                .map(at ->
                    new Row(
                        container.id(),
                        "container",
                        Texts.cut(container.names().stream().findFirst().orElse(container.id())),
                        Optional.empty(),
                        Optional.of(node.name()),
                        Optional.of(at.ip()))));
  }
}
