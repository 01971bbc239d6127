package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.FormerManagers;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.LocalSwarm.RemoteManager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Forcing;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Founding;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Joining;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Learner;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Starting;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Switching;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The node's published status. {@code docker info}, the health checks and the API proxy read it.
 *
 * @param sinceNanos when the node entered a state of this kind
 * @param identity as it is on disk
 * @param managers as the agent knows them; empty before its first session
 */
public record LocalStatus(
    LocalNodeState state,
    long sinceNanos,
    Optional<NodeIdentity> identity,
    List<ManagerAddress> managers,
    Map<Notice, String> notices) {

  private static final Duration MAX_NORMAL_DELAY = Duration.ofSeconds(30);

  /** A problem found by a periodic check. It does not change the node's state. */
  public enum Notice {
    REMOVED(Level.ERROR),
    EXPIRED(Level.ERROR),
    ADDRESS(Level.WARNING),
    SPLIT(Level.ERROR),
    UNLISTED(Level.WARNING);

    private final Level level;

    Notice(Level level) {
      this.level = level;
    }

    private boolean isWarning() {
      return this != REMOVED && this != EXPIRED;
    }
  }

  public static LocalStatus atStart(Optional<NodeIdentity> identity) {
    return new LocalStatus(new Starting(""), 0, identity, List.of(), Map.of());
  }

  LocalStatus withState(LocalNodeState next, long nanos) {
    long since = next.getClass() == state.getClass() ? sinceNanos : nanos;
    return new LocalStatus(next, since, identity, managers, notices);
  }

  /** Returns the time in this state, in multiples of the longest normal delay. */
  long overduePeriods(NodeFacts facts) {
    return (facts.nanos() - sinceNanos) / MAX_NORMAL_DELAY.toNanos();
  }

  /** Sets the identity. Without one, the managers and notices are cleared. */
  LocalStatus withIdentity(Optional<NodeIdentity> next) {
    return next.isPresent()
        ? new LocalStatus(state, sinceNanos, next, managers, notices)
        : new LocalStatus(state, sinceNanos, next, List.of(), Map.of());
  }

  LocalStatus withManagers(List<ManagerAddress> current) {
    return new LocalStatus(state, sinceNanos, identity, List.copyOf(current), notices);
  }

  LocalStatus with(Notice notice, Optional<String> text) {
    Map<Notice, String> next = new TreeMap<>(notices);
    text.ifPresentOrElse(shown -> next.put(notice, shown), () -> next.remove(notice));
    return new LocalStatus(
        state, sinceNanos, identity, managers, Collections.unmodifiableMap(next));
  }

  boolean isSameMembership(LocalStatus other) {
    return membership().equals(other.membership());
  }

  private Optional<List<Object>> membership() {
    return identity.map(self ->
        List.of(self.nodeId(), self.epoch(), self.raftMember().map(RaftMembership::raftId)));
  }

  /** Returns log lines for the errors and warnings that are new, so each is logged once. */
  List<NodeEffect> logLinesSince(LocalStatus before) {
    List<NodeEffect> lines = new ArrayList<>();
    if (!state.error().isEmpty() && !state.error().equals(before.state.error())) {
      lines.add(new NodeEffect.Log(Level.ERROR, state.error(), Optional.empty()));
    }
    notices.forEach((notice, text) -> {
      if (!text.equals(before.notices.get(notice))) {
        lines.add(new NodeEffect.Log(notice.level, text, Optional.empty()));
      }
    });
    return lines;
  }

  /** Whether a manager is about to open the log that it has on disk. */
  public boolean expectsLog(NodeFacts facts) {
    boolean opens =
        state instanceof Starting
            || ((state instanceof Learner || state instanceof Forcing) && facts.log().isEmpty());
    return opens && identity.flatMap(NodeIdentity::raftMember).isPresent() && !facts.isLocked();
  }

  /** Returns the node's most important error, or an empty string. */
  public String error(NodeFacts facts) {
    return Optional.ofNullable(notices.get(Notice.REMOVED))
        .or(() -> Optional.of(state.error()).filter(text -> !text.isEmpty()))
        .or(() -> facts.log().flatMap(OpenLog::failure))
        .orElseGet(() -> notices.getOrDefault(Notice.EXPIRED, ""));
  }

  /** Returns the status as {@code docker info} shows it. Any thread may call it. */
  public LocalSwarm describe(NodeFacts facts) {
    if (facts.isLocked()) {
      return LocalSwarm.locked(identity.map(self -> host(self.listeners().advertise())).orElse(""));
    }
    Optional<NodeIdentity> shown =
        state instanceof Switching switching ? Optional.of(switching.next()) : identity;
    return shown.map(self -> describeMember(self, facts)).orElseGet(() -> describeNonMember(facts));
  }

  private LocalSwarm describeMember(NodeIdentity self, NodeFacts facts) {
    boolean manager = self.raftMember().isPresent();
    boolean isMember = self.stage() == Stage.MEMBER && !(state instanceof Forcing);
    Optional<OpenLog> log = facts.log();
    String error = error(facts);
    LocalSwarm.State working =
        isMember && (!manager || log.isPresent())
            ? LocalSwarm.State.ACTIVE
            : LocalSwarm.State.PENDING;
    // A demoted manager stops serving requests only while there is a leader to confirm that.
    boolean servesRequests =
        log.filter(
                open -> !open.hasLeader() || !FormerManagers.contains(open.state(), self.nodeId()))
            .isPresent();
    List<ManagerAddress> known = manager || managers.isEmpty() ? self.managers() : managers;
    return new LocalSwarm(
            error.isEmpty() ? working : LocalSwarm.State.ERROR,
            Optional.of(self.nodeId()),
            host(self.listeners().advertise()),
            manager && isMember && servesRequests,
            error,
            known.stream().map(one -> new RemoteManager(one.nodeId().value(), one.addr())).toList(),
            notices.entrySet().stream()
                .filter(notice -> notice.getKey().isWarning())
                .map(Map.Entry::getValue)
                .toList())
        .withWarnings(
            state instanceof Learner && overduePeriods(facts) > 0
                ? List.of(LearnerPromotion.STUCK)
                : List.of());
  }

  private LocalSwarm describeNonMember(NodeFacts facts) {
    if (state instanceof Joining joining) {
      return new LocalSwarm(
          LocalSwarm.State.PENDING,
          Optional.empty(),
          joining.join().advertise().map(LocalStatus::host).orElse(""),
          false,
          "",
          List.of(new RemoteManager("", joining.join().remote())),
          overduePeriods(facts) > 0 ? SwarmJoin.warning(joining).stream().toList() : List.of());
    }
    if (state.error().isEmpty() && !(state instanceof Founding)) {
      return LocalSwarm.INACTIVE;
    }
    LocalSwarm.State shown =
        state instanceof Founding ? LocalSwarm.State.PENDING : LocalSwarm.State.ERROR;
    return new LocalSwarm(shown, Optional.empty(), "", false, state.error(), List.of());
  }

  static String host(String address) {
    return HostAndPort.parseWithDefault(address).host();
  }
}
