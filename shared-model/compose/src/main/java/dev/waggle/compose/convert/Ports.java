package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Scalar;
import dev.waggle.model.spec.network.PortConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The ports of a service, one for each number of a range. */
final class Ports {
  private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::", "[::]");
  private static final long BYTES_PER_PORT = 300;

  private final Conversion stack;

  /**
   * The stack's published numbers, each with its protocol. A public port wins over a loopback one.
   */
  private final Set<String> taken = new HashSet<>();

  private final Map<String, List<Port>> byService = new HashMap<>();

  private record Port(long published, long target, String protocol, String mode, String name) {
    String key() {
      return published + "/" + (protocol.isEmpty() ? "tcp" : protocol);
    }

    Body body() {
      return Body.of("PublishedPort", published == 0 ? null : published)
          .put("TargetPort", target)
          .put("Protocol", protocol)
          .put("PublishMode", mode)
          .put("Name", name);
    }
  }

  Ports(Conversion stack) {
    this.stack = stack;
    Map<String, Value> services = stack.root.get("services").entries();
    services.forEach((key, service) ->
        items(service)
            .filter(this::isPublic)
            .flatMap(this::expandRange)
            .forEach(port -> add(key, port)));
    services.forEach((key, service) ->
        items(service)
            .filter(port -> !isPublic(port))
            .forEach(port -> addLoopback(key, service, port)));
  }

  List<Body> of(String service) {
    return byService.getOrDefault(service, List.of()).stream()
        .distinct()
        .sorted(Comparator.comparingLong(Port::published))
        .map(Port::body)
        .toList();
  }

  private Stream<Value> items(Value service) {
    if (List.of("host", "none").contains(service.text("network_mode"))) {
      stack.warnNoEffect(service.get("ports"), "with this network_mode: remove one of them");
      return Stream.empty();
    }
    return service.get("ports").items().stream();
  }

  private void add(String service, Port port) {
    taken.add(port.key());
    byService.computeIfAbsent(service, _ -> new ArrayList<>()).add(port);
  }

  private boolean isPublic(Value port) {
    return ANY_ADDRESS.contains(port.text("host_ip"));
  }

  private void addLoopback(String key, Value service, Value written) {
    String address = written.text("host_ip");
    if (!PortConfig.isLoopback(address)) {
      warnClosed(
          written,
          "a swarm binds all addresses or IPv4 loopback: write 127.0.0.1, or remove the address to open it to everybody");

    } else if (service.get("deploy.endpoint_mode").is("dnsrr")) {
      warnClosed(written, "a loopback port needs a virtual IP: remove deploy.endpoint_mode");
    } else {
      if (written.get("mode").is("host")) {
        stack.info(written.get("mode"), "becomes ingress: each node's loopback leads to all tasks");
      }
      for (Port port : expandRange(written).toList()) {
        if (port.published() != 0 && taken.contains(port.key())) {
          warnClosed(
              written, "the stack publishes " + port.key() + " twice: choose another number");
        } else {
          add(
              key,
              new Port(
                  port.published(),
                  port.target(),
                  port.protocol(),
                  "ingress",
                  PortConfig.HOST_IP + address));
        }
      }
    }
  }

  private void warnClosed(Value port, String why) {
    if (stack.isDocker() && port.node().isScalar()) {
      // Docker ignores this address, so clients may depend on the port.
      stack.error(port, "cannot be published on that address, because " + why);
    } else {
      stack.warning(port, "is not published, because " + why + ". Other services still reach it");
    }
  }

  private Stream<Port> expandRange(Value port) {
    Scalar.Range target = Scalar.range(port.text("target")).orElseThrow();
    Scalar.Range published =
        Scalar.range(port.text("published")).orElse(new Scalar.Range(0, target.size()));
    if (target.size() > 1 && target.size() != published.size()) {
      stack.error(port, "must have as many published ports as targets");
    }
    stack.countSize(port.node(), BYTES_PER_PORT * published.size());
    stack.countSize(port.node(), port.text("name").length() * published.size());
    return LongStream.range(0, published.size())
        .mapToObj(i ->
            new Port(
                published.first() == 0 ? 0 : published.first() + i,
                target.first() + i % target.size(),
                port.text("protocol"),
                port.text("mode"),
                port.text("name")))
        .sorted(Comparator.comparing(one -> Long.toString(one.target())));
  }
}
