package dev.waggle.compose.convert;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The ports of a service, one for each number of a range. */
record Ports(Conversion stack) {
  private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::", "[::]");
  private static final long BYTES_PER_PORT = 300;

  private record Port(long published, long target, String protocol, String mode, String name) {
    Body body() {
      return Body.of("PublishedPort", published == 0 ? null : published)
          .put("TargetPort", target)
          .put("Protocol", protocol)
          .put("PublishMode", mode)
          .put("Name", name);
    }
  }

  List<Body> of(Value service) {
    if (List.of("host", "none").contains(service.text("network_mode"))) {
      stack.warnNoEffect(service.get("ports"), "with this network_mode");
      return List.of();
    }
    return service.get("ports").items().stream()
        .filter(this::isPublished)
        .flatMap(this::expandRange)
        .distinct()
        .sorted(Comparator.comparingLong(Port::published))
        .map(Port::body)
        .toList();
  }

  private boolean isPublished(Value port) {
    if (ANY_ADDRESS.contains(port.text("host_ip"))) {
      return true;
    }
    // Docker ignores the host address in the short syntax, and rejects it in the long one.
    boolean ignoresAddress = stack.isDocker() && port.node().isScalar();
    stack.warning(
        port,
        ignoresAddress
            ? "is open on all addresses, as with docker stack deploy: remove it if it is private"
            : "is not published, because a swarm cannot bind one address. Other services still"
                + " reach it. Remove the address to open it to everybody");
    return ignoresAddress;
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
        .mapToObj(
            i ->
                new Port(
                    published.first() == 0 ? 0 : published.first() + i,
                    target.first() + i % target.size(),
                    port.text("protocol"),
                    port.text("mode"),
                    port.text("name")))
        .sorted(Comparator.comparing(one -> Long.toString(one.target())));
  }
}
