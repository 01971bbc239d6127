package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How one node is doing.
 *
 * @param role leader, manager or worker
 * @param state one word: its status or, if that is Ready, what else keeps tasks off it
 * @param reachable present only for a manager whose reachability is known
 * @param remark the node's status message
 */
public record NodeHealth(
    Node node,
    String name,
    Health health,
    String role,
    String state,
    Optional<Boolean> reachable,
    Optional<String> remark) {
  public static final String READY = "Ready";
  private static final String UNREACHABLE = "Unreachable";

  static NodeHealth of(Node node, RuntimeFacts facts) {
    Optional<LiveStatus> liveStatus = Optional.ofNullable(facts.liveStatuses().get(node.id()));
    NodeStatus status = liveStatus.map(live -> live.applyTo(node.status())).orElse(node.status());
    Optional<Boolean> reachable =
        facts
            .managers()
            .filter(all -> all.voters().contains(node.id()))
            .map(all -> all.answering().contains(node.id()));
    boolean leads =
        facts
            .managers()
            .flatMap(RuntimeFacts.Managers::leader)
            .filter(node.id()::equals)
            .isPresent();
    boolean unreachable = !reachable.orElse(true);
    Availability availability = node.spec().availabilityOrDefault();
    Health health;
    if (status.state() == NodeState.DOWN) {
      // A worker that was drained or has left is Down on purpose, and affects no quorum.
      boolean retired =
          availability == Availability.DRAIN || FrozenText.NODE_LEFT.is(status.message());
      health = retired && node.role() == Role.WORKER ? Health.IDLE : Health.BAD;
    } else if (status.state() != NodeState.READY
        || unreachable
        || liveStatus.filter(LiveStatus::isProblem).isPresent()) {
      health = Health.WARN;
    } else {
      health = availability == Availability.ACTIVE ? Health.OK : Health.IDLE;
    }
    return new NodeHealth(
        node,
        Texts.name(node),
        health,
        leads ? "leader" : node.role().apiName(),
        stateLabel(status.state(), unreachable, availability),
        reachable,
        liveStatus.isPresent() || status.state() != NodeState.READY
            ? status.message().filter(text -> !text.isEmpty()).map(Texts::cut)
            : Optional.empty());
  }

  private static String stateLabel(
      NodeState state, boolean unreachable, Availability availability) {
    if (state != NodeState.READY) {
      return Texts.capitalize(state.apiName());
    }
    if (unreachable) {
      return UNREACHABLE;
    }
    return switch (availability) {
      case ACTIVE -> READY;
      case PAUSE -> "Paused";
      case DRAIN -> "Drained";
    };
  }

  boolean isDown() {
    return node.status().state() == NodeState.DOWN;
  }

  /** Returns when the node went Down. The times of other status changes are not stored. */
  public Optional<Instant> since() {
    return isDown() ? Optional.of(node.updatedAt()) : Optional.empty();
  }

  public Optional<String> why(SwarmHealth swarmHealth) {
    List<String> sentences = new ArrayList<>();
    if (state.equals(UNREACHABLE)) {
      sentences.add("This manager does not answer the other managers");
    } else if (isDown() || health.isProblem()) {
      sentences.add(
          state + remark.map(text -> (state.equals(READY) ? ", but " : ": ") + text).orElse(""));
    }
    if (node.bookkeeping().certificateEndedMillis().isPresent()) {
      sentences.add("Its certificate has expired");
    }
    if (isDown()) {
      relocationText(swarmHealth).ifPresent(sentences::add);
    }
    return Optional.of(sentences.stream().map(Texts::sentence).collect(Collectors.joining(" ")))
        .filter(text -> !text.isEmpty());
  }

  /** Says how many of a Down node's tasks run elsewhere. Its tasks keep their last state. */
  private Optional<String> relocationText(SwarmHealth swarmHealth) {
    long total = 0;
    long elsewhere = 0;
    for (Task task : swarmHealth.state().tasksOn(node.id())) {
      Optional<ServiceHealth> service =
          swarmHealth.serviceOf(task).filter(one -> one.service().spec().isReplicated());
      if (service.isPresent()
          && !task.state().isTerminal()
          && task.desiredState() != TaskState.REMOVE) {
        total++;
        elsewhere += service.get().replicas().runsInSlotOf(task) ? 1 : 0;
      }
    }
    if (total == 0) {
      return Optional.empty();
    }
    String verb = elsewhere == 1 || total == 1 ? " runs elsewhere" : " run elsewhere";
    return Optional.of(
        (elsewhere == total ? "Its " : elsewhere + " of its ") + Words.count(total, "task") + verb);
  }

  public Stream<String> labels() {
    return node.spec().labelsOrEmpty().entrySet().stream()
        .filter(label -> !label.getKey().startsWith(Label.PIN.key()))
        .map(label ->
            label.getValue().isEmpty() ? label.getKey() : label.getKey() + "=" + label.getValue());
  }
}
