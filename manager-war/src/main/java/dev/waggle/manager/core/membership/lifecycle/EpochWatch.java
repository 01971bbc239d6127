package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.backup.CallList;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.EpochRule.PeerStatus;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Superseded;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus.Notice;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StopLog;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.PollManagers;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds out whether the swarm was recreated without this manager. It asks the managers that Raft
 * does not reach: before the log opens, and every few seconds after that. See {@link EpochRule}.
 */
final class EpochWatch implements Flows.Watch {
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Duration WITHOUT_LEADER = Duration.ofSeconds(1);

  private final LocalNode node;

  EpochWatch(LocalNode node) {
    this.node = node;
  }

  @Override
  public Duration period() {
    return node.leader() == EpochRule.Leader.KNOWN || node.state() instanceof Worker
        ? PERIOD
        : WITHOUT_LEADER;
  }

  @Override
  public Flow poll() {
    if (node.facts().log().isEmpty()) {
      return flow().show(Notice.SPLIT, Optional.empty());
    }
    // The query caches its result, from which the "no leader" error takes its advice.
    return (node.facts().hasLeader()
            ? flow()
            : flow().ask(new PollManagers(node.self()), _ -> flow()))
        .then(() -> checkSuperseded(node, this::stopIfSuperseded));
  }

  private Flow stopIfSuperseded(Optional<String> superseded) {
    return superseded.isPresent() && node.facts().log().isPresent()
        ? supersede(superseded.get())
        : flow();
  }

  static Flow supersede(String why) {
    return flow().run(new StopLog()).enter(new Superseded(why));
  }

  /** Queries the unreachable managers, and passes on why this one is superseded, if it is. */
  static Flow checkSuperseded(LocalNode node, Function<Optional<String>, Flow> then) {
    Optional<OpenLog> log = node.facts().log();
    List<ManagerAddress> unreached =
        otherManagers(node).stream()
            .filter(other -> log.filter(open -> open.isReachable(other.nodeId())).isEmpty())
            .toList();
    return flow()
        .ask(
            new Epochs(unreached, false),
            answers -> {
              List<ManagerAddress> silent =
                  unreached.stream().filter(other -> !answers.containsKey(other)).toList();
              return node.leader() == EpochRule.Leader.NONE
                  ? flow()
                      .ask(
                          new LockedManagers(silent, false),
                          locked -> evaluate(node, peerStatuses(answers), locked, then))
                  : evaluate(node, peerStatuses(answers), Map.of(), then);
            });
  }

  /** Nothing is stored of what locked managers say, because it is not authenticated. */
  private static Flow evaluate(
      LocalNode node,
      List<PeerStatus> peers,
      Map<ManagerAddress, Optional<Epoch>> locked,
      Function<Optional<String>, Flow> then) {
    EpochRule rule = rule(node);
    List<PeerStatus> all = new ArrayList<>(peers);
    locked.forEach((peer, epoch) ->
        epoch.ifPresent(known -> all.add(new PeerStatus(peer.addr(), statusOf(known)))));
    Optional<String> superseded = rule.supersededReason(all);
    // A restored swarm has its own warning.
    boolean explained =
        superseded
            .or(() -> node.facts().appliedState().flatMap(CallList::originalSwarmWarning))
            .isPresent();
    NodeIdentity next = node.self().withForeignEpochs(rule.foreignEpochs(peers));
    return (next.equals(node.self()) ? flow() : flow().run(new Save(next)))
        .onFailure(failure -> flow().log(Level.WARNING, "cannot store a foreign epoch", failure))
        .show(Notice.SPLIT, explained ? Optional.empty() : rule.splitBrainWarning(peers))
        .then(() -> then.apply(superseded));
  }

  private static EpochStatus statusOf(Epoch epoch) {
    return new EpochStatus(
        epoch.count(), epoch.nonce(), Optional.of(false), 0, 0, List.of(), false, Optional.empty());
  }

  static EpochRule rule(LocalNode node) {
    return new EpochRule(node.self().epoch(), node.self().foreignEpochs(), node.leader());
  }

  /** Returns the other managers, including those that --force-new-cluster removed as voters. */
  static List<ManagerAddress> otherManagers(LocalNode node) {
    NodeIdentity self = node.self();
    List<ManagerAddress> nonVoters =
        node.facts().appliedState().map(ManagerList::formerVoters).orElse(List.of());
    return Stream.concat(self.managers().stream(), nonVoters.stream())
        .distinct()
        .filter(manager -> !manager.nodeId().equals(self.nodeId()))
        .toList();
  }

  static List<PeerStatus> peerStatuses(Map<ManagerAddress, EpochStatus> answers) {
    return answers.entrySet().stream()
        .map(answer -> new PeerStatus(answer.getKey().addr(), answer.getValue()))
        .toList();
  }
}
