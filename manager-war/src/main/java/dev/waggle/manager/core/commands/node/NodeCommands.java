package dev.waggle.manager.core.commands.node;

import dev.waggle.manager.core.membership.cluster.DemotionRule;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.RoleStep;
import dev.waggle.manager.core.rules.write.PolicyAdmission;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.OptimisticLock;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The API commands that update and remove nodes. */
public final class NodeCommands {
  private NodeCommands() {}

  /**
   * Changes availability, labels and the wanted role. A demoted manager loses its raft id in the
   * same entry. A worker is promoted once it is Ready.
   *
   * @param reference id, hostname or beginning of the id
   * @param version the version that the client read
   * @param sentSpec the whole new spec
   * @param log supplies the current Raft voters, to refuse a demotion that would lose the quorum
   * @throws RejectedException if the role or the availability is unknown
   */
  public static Command<NodeId> update(
      String reference, long version, NodeSpec sentSpec, Supplier<LogMembers> log) {
    SpecFaults.throwIfPresent(SpecValidator.node(sentSpec));
    NodeSpec spec = SpecNormalizer.node(sentSpec);
    return Command.of(
        NodeId::new,
        (draft, context) ->
            References.node(draft.state(), reference)
                .then(node -> update(draft, node, version, spec, log, context)));
  }

  private static Verdict<NodeId> update(
      Draft draft,
      Node node,
      long version,
      NodeSpec spec,
      Supplier<LogMembers> log,
      DecisionContext context) {
    boolean demotes = node.spec().wantedRole() == Role.MANAGER && spec.wantedRole() == Role.WORKER;
    Optional<Rejection> refusal =
        demotes
            ? DemotionRule.refusal(draft.state(), node, log.get())
            : UpgradeRule.promotionRefusal(draft.state(), node, spec.wantedRole());
    refusal =
        refusal
            .or(() -> MixedAddresses.promotionRefusal(draft.state(), node, spec.wantedRole()))
            .or(() ->
                SpecFaults.newLabelFault(Labels.faults(spec), () -> Labels.faults(node.spec())))
            .or(() -> PolicyAdmission.refusal(draft.state(), node, spec));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    if (!draft.isCurrent(node, version)) {
      return Verdict.refused(Rejection.outOfSequence());
    }
    Node changed = node.withSpec(spec).withUpdatedAt(context.wallClock());
    draft.put(
        NodePins.markManualPins(
            draft.state(),
            node,
            changed.withBookkeeping(bookkeepingFor(node, spec.wantedRole(), demotes))));
    for (String key : Labels.pins(spec)) {
      // Whoever sets a pin or changes its value has decided which data counts.
      String label = Label.PIN.key() + key;
      if (!Objects.equals(
          spec.labelsOrEmpty().get(label), node.spec().labelsOrEmpty().get(label))) {
        LostData.accept(draft, key);
      }
    }
    return Verdict.accepted(node.id());
  }

  /**
   * Changes the availability and nothing else.
   *
   * @param version the version that the client read, for a conditional change
   */
  public static Command<NodeId> setAvailability(
      String reference, Availability wanted, Optional<Long> version) {
    return Command.of(
        NodeId::new,
        (draft, context) ->
            References.node(draft.state(), reference)
                .then(node -> setAvailability(draft, node, wanted, version, context)));
  }

  private static Verdict<NodeId> setAvailability(
      Draft draft,
      Node node,
      Availability wanted,
      Optional<Long> version,
      DecisionContext context) {
    Optional<Rejection> refusal =
        OptimisticLock.since(draft, node, "node " + node.hostname(), version);
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    if (node.spec().availabilityOrDefault() != wanted) {
      draft.put(
          node.withSpec(node.spec().withAvailability(wanted)).withUpdatedAt(context.wallClock()));
    }
    return Verdict.accepted(node.id());
  }

  /**
   * A raft id is never reused. So a manager that is promoted during its demotion first becomes a
   * worker, and is promoted again in the same entry.
   */
  private static Node.Bookkeeping bookkeepingFor(Node node, Role wanted, boolean demotes) {
    Node.Bookkeeping current = node.bookkeeping();
    if (demotes) {
      return current
          .withRaft(Optional.empty(), Optional.empty())
          .withMembership(Node.Bookkeeping.ACCEPTED);
    }
    return wanted == Role.MANAGER && RoleStep.isBeingDemoted(node)
        ? current.withMembership(Node.Bookkeeping.PENDING)
        : current;
  }

  /**
   * Removes a node that is not a manager. Its certificate stays refused; its tasks are orphaned.
   *
   * @param force whether to remove a node that is Ready or has pinned volumes
   */
  public static Command<NodeId> remove(String reference, boolean force) {
    return Command.of(
        NodeId::new,
        (draft, context) ->
            References.node(draft.state(), reference)
                .then(node -> NodeRemoval.decide(draft, node, force, context)));
  }
}
