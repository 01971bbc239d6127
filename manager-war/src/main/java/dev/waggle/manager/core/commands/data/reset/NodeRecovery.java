package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.Recovery.Step;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Begins {@code waggle volume recover}. One transaction resets the data of a lost node, and stores
 * the snapshots that it awaits. {@code Recoverer} does the rest.
 */
public final class NodeRecovery {
  private static final int MAX_KEPT = 10;

  private NodeRecovery() {}

  /** Returns the recovery that the node has, or else a plan. */
  public static Recovery of(ClusterState state, String reference) {
    Optional<Node> node = named(state, reference);
    // A node that came back may be lost again, with other data. Who follows a recovery gives the
    // id.
    boolean isLostAgain =
        node.filter(one -> !Labels.pins(one.spec()).isEmpty())
            .filter(one -> NodeConditions.isLost(state, one.id()) || !one.key().equals(reference))
            .isPresent();
    return Recoveries.all(state).stream()
        .filter(one ->
            node.map(Node::id).equals(Optional.of(one.nodeId()))
                || one.nodeId().value().equals(reference)
                || (one.node().equals(reference)
                    && node.stream()
                        .noneMatch(now -> one.isDone() || NodeConditions.isLost(state, now.id()))))
        .filter(one -> !one.isDone() || !isLostAgain)
        .findFirst()
        .orElseGet(() ->
            new RecoveryPlan(
                    state, node.orElseGet(() -> References.node(state, reference).orThrow()))
                .describe());
  }

  /** The machine that replaces a lost one often has its name. */
  private static Optional<Node> named(ClusterState state, String reference) {
    List<Node> lost =
        state.nodes().stream()
            .filter(one -> one.displayName().equals(reference))
            .filter(one -> NodeConditions.isLost(state, one.id()))
            .toList();
    return lost.size() == 1
        ? Optional.of(lost.getFirst())
        : References.node(state, reference) instanceof Verdict.Accepted<Node> found
            ? Optional.of(found.result())
            : Optional.empty();
  }

  /** It is safe to repeat: a recovery that has begun only tries its failed restores again. */
  public static Command<NodeId> command(Recovery.Request request) {
    return Command.of(
        NodeId::new,
        (draft, context) -> {
          Recovery found = of(draft.state(), request.node());
          Recovery next =
              found.begun().isPresent()
                  ? resume(draft, found, request.useData())
                  : begin(draft, context, found, request);
          store(draft, next);

          return Verdict.accepted(next.nodeId());
        });
  }

  private static Recovery begin(
      Draft draft, DecisionContext context, Recovery plan, Recovery.Request request) {
    if (!plan.check().equals(request.check())) {
      throw KnownData.refusal(
          "the data of %s or its services have changed, so nothing was given up: try again"
              .formatted(plan.node()));
    }
    if (!request.snapshots().values().stream().allMatch(one -> one.id().matches("[0-9a-f]{64}"))) {
      throw RejectedException.badParameter("a snapshot's id has 64 hexadecimal digits");
    }
    Recovery chosen = plan.choosing(request.snapshots());
    chosen
        .refusal(request.useData())
        .ifPresent(why -> {
          throw KnownData.refusal(why);
        });
    Verdict.of(true, UpgradeRule.require(draft, context, "volume recover", new Release(0, 7)))
        .orThrow();
    ClusterState state = draft.state();
    Node node = state.nodes().get(plan.nodeId()).orElseThrow();
    List<DataReset> resets = LostNodeReset.resetsOf(state, node);
    DataReset.applyAll(resets, draft, context);
    long epoch = state.cluster().orElseThrow().bookkeeping().epoch();
    // A database may need files to start. Where two jobs overlap, the newer snapshot must win.
    return new LostMigrations(draft, context, chosen)
        .stop(resets)
        .withBegun(Optional.of(new Recovery.Begin(context.wallClock(), epoch)))
        .withRestores(
            chosen.restores().stream()
                .filter(one -> one.snapshot().isPresent())
                .sorted(
                    Comparator.comparing((Restore one) -> one.server().isPresent())
                        .thenComparing(one -> one.snapshot().orElseThrow().takenAt()))
                .toList());
  }

  private static Recovery resume(Draft draft, Recovery stored, List<String> useData) {
    List<Restore> restores = new ArrayList<>();
    for (Restore one : stored.restores()) {
      if (one.step() == Step.FAILED) {
        one.run().flatMap(draft.state()::serviceNamed).ifPresent(draft::remove);
        restores.add(
            one.withStep(Step.QUEUED).withRun(Optional.empty()).withProblem(Optional.empty()));
      } else if (one.step() != Step.MANUAL || !useData.containsAll(one.data())) {
        restores.add(one);
      }
    }
    return stored.withRestores(restores);
  }

  private static void store(Draft draft, Recovery next) {
    List<Recovery> all = new ArrayList<>(List.of(next));
    for (Recovery other : Recoveries.all(draft.state())) {
      if (!other.nodeId().equals(next.nodeId()) && (all.size() < MAX_KEPT || !other.isDone())) {
        all.add(without(draft, other, next));
      }
    }
    if (all.stream().filter(one -> !one.isDone()).count() > MAX_KEPT) {
      throw KnownData.refusal("first finish the recovery of " + all.getLast().node());
    }
    Recoveries.store(draft, all);
  }

  /** The node that was to take the data is lost, too. Only the later recovery restores it. */
  private static Recovery without(Draft draft, Recovery earlier, Recovery later) {
    List<String> taken =
        later.data().stream().filter(one -> !one.back()).map(Recovery.Data::name).toList();
    Predicate<Restore> stays = one -> Collections.disjoint(one.data(), taken);
    earlier.restores().stream()
        .filter(stays.negate())
        .forEach(one -> one.run().flatMap(draft.state()::serviceNamed).ifPresent(draft::remove));
    return earlier
        .withData(earlier.data().stream().filter(one -> !taken.contains(one.name())).toList())
        .withRestores(earlier.restores().stream().filter(stays).toList());
  }
}
