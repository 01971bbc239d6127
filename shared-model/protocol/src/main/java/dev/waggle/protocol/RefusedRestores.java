package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.FrozenText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code <data>/refused.json}: the restored swarms that this node refuses to join until {@code
 * waggle rejoin} is run. The manager WAR writes it, the agent reads it.
 *
 * @param node the node that has refused; the file may outlast its membership
 * @param refusals the oldest first
 */
public record RefusedRestores(int format, NodeId node, List<Refusal> refusals) {

  private static final int FORMAT = 2;
  private static final int MAX_REFUSALS = 64;
  private static final Duration WARN_FOR = Duration.ofDays(1);

  /**
   * A refused restore.
   *
   * @param addr host and port of its manager
   * @param back present if the node had joined it, and left by {@code waggle rejoin --back}
   */
  public record Refusal(long epoch, String addr, Instant at, Optional<WayBack> back) {}

  /** The earlier epoch that the node returns to, and a manager of it. */
  public record WayBack(long epoch, ManagerAddress manager) {}

  public RefusedRestores {
    refusals = Copies.of(refusals);
  }

  public static RefusedRestores none(NodeId self) {
    return new RefusedRestores(FORMAT, self, List.of());
  }

  public List<Long> epochs() {
    return refusals.stream().map(Refusal::epoch).toList();
  }

  public Optional<Refusal> of(long epoch) {
    return refusals.stream().filter(one -> one.epoch == epoch).findFirst();
  }

  public RefusedRestores with(Refusal next) {
    List<Refusal> others = without(next.epoch).refusals;
    Stream<Refusal> kept = others.stream().skip(Math.max(0, others.size() + 1 - MAX_REFUSALS));
    return new RefusedRestores(FORMAT, node, Stream.concat(kept, Stream.of(next)).toList());
  }

  public RefusedRestores without(long epoch) {
    return new RefusedRestores(
        FORMAT, node, refusals.stream().filter(one -> one.epoch != epoch).toList());
  }

  /** Returns a warning about the last refused restore, for one day after the refusal. */
  public Optional<String> remark(Instant now) {
    return refusals.stream()
        .filter(one -> one.back.isEmpty() && now.isBefore(one.at.plus(WARN_FOR)))
        .reduce((_, later) -> later)
        .map(last ->
            FrozenText.REFUSED_RESTORE.text(last.addr, last.at.truncatedTo(ChronoUnit.SECONDS)));
  }
}
