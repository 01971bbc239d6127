package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.reading.data.DataLoss;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An object that is currently unhealthy or changing.
 *
 * @param kind service, node, network or volume
 */
public record Problem(
    String id, String kind, String name, Health health, String text, Optional<Instant> since) {
  /** A problem whose text is built lazily, because most problems are only counted. */
  public record Deferred(Health health, Supplier<Problem> problem) {}

  /**
   * Worst first. Among equals, nodes that are not Ready come first: they cause the others. Remarks
   * on Ready nodes come last: all nodes may have the same one.
   */
  public static List<Deferred> all(SwarmHealth swarmHealth) {
    return Stream.of(
            nodes(swarmHealth, false),
            DataLoss.all(swarmHealth.state()).stream()
                .map(loss -> new Deferred(Health.BAD, () -> of(loss))),
            swarmHealth.services().stream()
                .map(service -> new Deferred(service.health(), () -> of(service))),
            swarmHealth.networks().stream()
                .map(network -> new Deferred(network.health(), () -> of(network))),
            nodes(swarmHealth, true))
        .flatMap(Function.identity())
        .filter(found -> !found.health().isAsWanted())
        .sorted(Comparator.comparing(Deferred::health))
        .toList();
  }

  private static Stream<Deferred> nodes(SwarmHealth swarmHealth, boolean ready) {
    return swarmHealth.nodes().stream()
        .filter(node -> node.state().equals(NodeHealth.READY) == ready)
        .map(node -> new Deferred(node.health(), () -> of(swarmHealth, node)));
  }

  private static Problem of(SwarmHealth swarmHealth, NodeHealth node) {
    return new Problem(
        node.node().key(),
        "node",
        node.name(),
        node.health(),
        node.why(swarmHealth).orElse(""),
        node.since());
  }

  private static Problem of(ServiceHealth service) {
    return new Problem(
        service.service().key(),
        "service",
        service.name(),
        service.health(),
        service.why().orElse(""),
        service.diagnosis().troubledSince());
  }

  private static Problem of(DataLoss loss) {
    return new Problem(
        loss.data().key() + " " + loss.node(),
        "volume",
        loss.data().source(),
        Health.BAD,
        Texts.sentence(loss.text()),
        Optional.empty());
  }

  private static Problem of(NetworkUse network) {
    return new Problem(
        network.network().key(),
        "network",
        network.name(),
        network.health(),
        network.why().orElse(""),
        Optional.empty());
  }
}
