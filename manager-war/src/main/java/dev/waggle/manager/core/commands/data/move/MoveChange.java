package dev.waggle.manager.core.commands.data.move;

import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ImagePullRequest;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.PullReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** What the manager that drives a move asks of the leader. Each change may be sent twice. */
public sealed interface MoveChange {
  Rejection CHANGED =
      Rejection.conflict("the pins, or the mounts of their services, have changed meanwhile");
  Rejection ENDED =
      Rejection.conflict("the move has expired, or another command has taken it over");

  record RequestBody(MoveChange change, String actor) {
    public Committed commit(Proposals leader) {
      List<PullReport> pull = new ArrayList<>();
      Command<String> command = (draft, context) -> change.decide(draft, context, pull::add);
      String id = leader.submit(command.by(actor));
      return new Committed(id, leader.read().appliedIndex(), pull.stream().findFirst());
    }
  }

  /**
   * @param index a log index at which the state has the change
   * @param pull the state of the pull that a {@link Check} asks for
   */
  record Committed(String id, long index, Optional<PullReport> pull) {}

  /** An image that the target of a move needs. */
  record Pull(String item, NodeId to, String image) {}

  default Verdict<String> decide(Draft draft, DecisionContext context, Consumer<PullReport> pull) {
    return decide(draft, context);
  }

  /** Returns the move's id, or "" if there is none. */
  Verdict<String> decide(Draft draft, DecisionContext context);

  /** Refuses while the swarm can move no data. With an image, it lets the target pull that. */
  record Check(Optional<Pull> pull) implements MoveChange {
    @Override
    public Verdict<String> decide(
        Draft draft, DecisionContext context, Consumer<PullReport> answer) {
      Pull wanted = pull.orElse(null);
      if (wanted == null) {
        return decide(draft, context);
      }
      return MovePlan.of(draft.state(), wanted.item(), wanted.to().value())
          .then(plan -> {
            plan.needingImages().stream()
                .filter(service -> service.spec().imageOrEmpty().equals(wanted.image()))
                .findFirst()
                .ifPresent(service ->
                    draft.requestPull(new ImagePullRequest(service, wanted.to(), answer)));
            return Verdict.accepted("");
          });
    }

    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      return RestoreHold.isActive(draft.state())
          ? Verdict.refused(
              Rejection.conflict(
                  "the swarm was restored, and starts no task yet: see \"docker info\""))
          : Verdict.accepted("");
    }
  }

  /**
   * Begins the move, or takes it over; not while a job uses the data. The leader chooses the id, so
   * a late duplicate cannot revive a move that has ended.
   */
  record Begin(List<String> items, NodeId from, NodeId to) implements MoveChange {
    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      return MovePlan.of(draft.state(), items.getFirst(), to.value())
          .then(plan -> {
            if (plan.isDone()
                || !plan.from().id().equals(from)
                || !Set.copyOf(plan.items()).equals(Set.copyOf(items))) {
              return Verdict.refused(CHANGED);
            }
            if (!plan.runningJobs().isEmpty() || plan.limitWait().isPresent()) {
              return Verdict.accepted("");
            }
            DataMove move = plan.moving(context.freshId()).move();
            draft.put(plan.from().withMove(Optional.of(move)));
            return Verdict.accepted(move.id());
          });
    }
  }

  /** Renews the lease of a move that can still succeed. */
  record Renew(String id) implements MoveChange {
    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      draft.renewMove(id);
      return plan(draft.state(), id).then(_ -> Verdict.accepted(id));
    }
  }

  /** Moves all pins, and ends the move. The first item and the target recognize a repetition. */
  record Commit(String id, String item, NodeId to) implements MoveChange {
    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      ClusterState state = draft.state();
      if (MovingData.withId(state, id).isEmpty()
          && state
              .nodes()
              .get(to)
              .filter(node -> NodePins.has(node, LocalData.named(item).key()))
              .isPresent()) {
        return Verdict.accepted(id);
      }
      return plan(state, id)
          .then(plan -> {
            if (!plan.moving(id).users(state).isEmpty()) {
              return Verdict.refused(Rejection.conflict("a task may still use the data"));
            }
            Node source = plan.from().withMove(Optional.empty());
            Node target = plan.to();
            for (LocalData data : plan.group().data()) {
              PinNote note = NodePins.note(source, data.key());
              target =
                  NodePins.with(
                      target,
                      data.key(),
                      new PinNote(data.path(), note.unwritten(), note.manual(), false));
              source = NodePins.withOldCopy(source, data);
            }
            draft.put(source.withUpdatedAt(context.wallClock()));
            draft.put(target.withUpdatedAt(context.wallClock()));
            plan.awaitingMove().forEach(paused -> UpdateRetry.begin(draft, paused, context));
            return Verdict.accepted(id);
          });
    }
  }

  /** Ends the move, unless it has ended already. The pins stay. */
  record TakeBack(String id) implements MoveChange {
    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      MovingData.withId(draft.state(), id)
          .ifPresent(moving -> draft.put(moving.from().withMove(Optional.empty())));
      return Verdict.accepted(id);
    }
  }

  private static Verdict<MovePlan> plan(ClusterState state, String id) {
    return MovingData.withId(state, id)
        .map(moving -> MovePlan.of(state, moving))
        .orElse(Verdict.refused(ENDED));
  }
}
