package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells the operator how to get a leader again: the next step, and on which manager. Lossless steps
 * come first. A step that can lose acknowledged writes says so, and is recommended outright only as
 * a last resort. Managers with the same information give the same advice.
 */
public final class NoLeaderAdvice {

  /** Ranks the newest log highest. Ties go to an undamaged log, then to the lowest id. */
  private static final Comparator<Voter> BEST =
      Voter.BY_LAST_ENTRY
          .thenComparing(voter -> voter.is(Condition.INTACT))
          .thenComparing(Voter::id, Comparator.reverseOrder());

  public enum Condition {
    OFF,
    LOCKED,
    /** It runs, but its log is closed or has stopped. */
    STOPPED,
    /** Its Raft log was damaged and moved aside, and it waits for a copy from a leader. */
    SET_ASIDE,
    /** Only its last entry is damaged. It votes as if it had the entry, but is no candidate. */
    LOST_RECORD,
    INTACT,
    HAS_LEADER,
    /** It is in a later epoch: its swarm was recreated or restored. */
    RECREATED,
    /** It runs, but has reported no details. */
    UNKNOWN
  }

  /**
   * A voter and its observed condition.
   *
   * @param name by which the operator finds its machine
   * @param term of its last entry, damaged or not
   * @param index of that entry
   * @param cut the value for {@code --accept-cut}; empty unless it is {@link Condition#LOST_RECORD}
   */
  public record Voter(
      NodeId id, String name, Condition condition, long term, long index, String cut) {

    private static final Comparator<Voter> BY_LAST_ENTRY =
        Comparator.comparingLong(Voter::term).thenComparingLong(Voter::index);

    /** Creates a voter whose log position is unknown. */
    public static Voter of(NodeId id, String name, Condition condition) {
      return new Voter(id, name, condition, 0, 0, "");
    }

    /**
     * Creates a voter from its answer to a manager in the epoch {@code ownEpoch}.
     *
     * @param foreign epochs that began while {@code ownEpoch} had a leader, and so lack its writes
     */
    public static Voter of(
        NodeId id, String name, EpochStatus status, Epoch ownEpoch, List<Epoch> foreign) {
      if (!status.epoch().equals(ownEpoch)) {
        boolean supersedes = status.count() > ownEpoch.count() && !foreign.contains(status.epoch());
        return of(id, name, supersedes ? Condition.RECREATED : Condition.OFF);
      }
      if (status.knowsLeader().isEmpty() || status.hasLeader()) {
        return of(id, name, status.hasLeader() ? Condition.HAS_LEADER : Condition.UNKNOWN);
      }
      Optional<EpochStatus.LogFault> fault = status.logFault();
      if (fault.isEmpty() && status.lastIndex() > 0) {
        return new Voter(id, name, Condition.INTACT, status.lastTerm(), status.lastIndex(), "");
      }
      boolean setAside = fault.filter(EpochStatus.LogFault::setAside).isPresent();
      return fault
          .flatMap(EpochStatus.LogFault::lost)
          .map(lost ->
              new Voter(id, name, Condition.LOST_RECORD, lost.term(), lost.index(), lost.name()))
          .orElseGet(() -> of(id, name, setAside ? Condition.SET_ASIDE : Condition.STOPPED));
    }

    /** Marks the last entry as damaged, as a vote may say before the next poll does. */
    public Voter withLostRecord(String recordName) {
      return is(Condition.INTACT)
          ? new Voter(id, name, Condition.LOST_RECORD, term, index + 1, recordName)
          : this;
    }

    public boolean is(Condition... any) {
      return List.of(any).contains(condition);
    }
  }

  private final List<Voter> voters;
  private final List<Voter> readable;

  private NoLeaderAdvice(Collection<Voter> voters) {
    this.voters = voters.stream().sorted(Comparator.comparing(Voter::name)).toList();
    this.readable = votersIn(Condition.INTACT, Condition.LOST_RECORD);
  }

  /** Returns the advice of the manager {@code self}, given the conditions of all voters. */
  public static String advice(Collection<Voter> voters, NodeId self) {
    NoLeaderAdvice found = new NoLeaderAdvice(voters);
    return voters.isEmpty() ? "" : found.adviceIfExcluded(self).orElseGet(found::steps);
  }

  /** The name of a manager in the advice. */
  public static String name(Optional<ClusterState> state, NodeId id, Optional<String> address) {
    return state
        .flatMap(known -> known.nodes().get(id))
        .map(Node::hostname)
        .filter(hostname -> !hostname.isEmpty())
        .map(hostname -> hostname + address.map(at -> " (" + at + ")").orElse(""))
        .or(() -> address)
        .orElse(id.value());
  }

  /** Returns advice for the case that the swarm runs without this manager. */
  private Optional<String> adviceIfExcluded(NodeId self) {
    List<Voter> withLeader = votersIn(Condition.HAS_LEADER);
    if (!withLeader.isEmpty()) {
      return Optional.of(
          ("There is a leader for %s: run your commands there. If this manager does not follow"
                  + " within a minute, open the cluster port and the Raft port between it and the"
                  + " leader.")
              .formatted(names(withLeader)));
    }
    return votersIn(Condition.RECREATED).stream()
        .findFirst()
        .map(other ->
            "The swarm was recreated with --force-new-cluster without this manager. On %s %s"
                .formatted(other.name(), readmitAdvice(List.of(self))));
  }

  private String steps() {
    List<String> sentences = new ArrayList<>();
    if (canElect()) {
      sentences.add(
          ("Enough managers run to elect a leader. If there is none within a minute, open the"
                  + " Raft port between %s.")
              .formatted(names(readable)));
    }
    addIfAny(sentences, Condition.OFF, "Start the managers that are missing: %s.");
    addIfAny(sentences, Condition.LOCKED, "Run \"docker swarm unlock\" on %s.");
    addIfAny(
        sentences,
        Condition.STOPPED,
        "The Raft log is not running on %s: see \"docker info\" there.");
    addIfAny(sentences, Condition.SET_ASIDE, "The Raft log is damaged on %s.");
    if (!canElect() && votersIn(Condition.LOCKED, Condition.UNKNOWN).isEmpty()) {
      List<Voter> absent = votersIn(Condition.OFF, Condition.STOPPED);
      sentences.add(
          (absent.isEmpty()
                  ? "No leader can be elected, so "
                  : "Only if you cannot bring back " + names(absent) + ", ")
              + lastResort());
    }
    return String.join(" ", sentences);
  }

  private void addIfAny(List<String> sentences, Condition condition, String sentence) {
    if (!votersIn(condition).isEmpty()) {
      sentences.add(sentence.formatted(names(votersIn(condition))));
    }
  }

  private boolean canElect() {
    return votersIn(Condition.INTACT).stream()
        .anyMatch(candidate -> votesFor(candidate) >= quorum());
  }

  private long votesFor(Voter candidate) {
    return readable.stream()
        .filter(voter -> Voter.BY_LAST_ENTRY.compare(voter, candidate) <= 0)
        .count();
  }

  private int quorum() {
    return voters.size() / 2 + 1;
  }

  private String lastResort() {
    return readable.stream()
        .max(BEST)
        .map(best -> best.is(Condition.LOST_RECORD) ? lostRecordAdvice(best) : forceAdvice(best))
        .orElse(
            "restore a backup on one manager, and run \"docker swarm init --force-new-cluster\""
                + " there. This loses all acknowledged writes since the backup. Without a backup,"
                + " run \"docker swarm leave --force\" on each node and create a new swarm.");
  }

  private static String lostRecordAdvice(Voter best) {
    return ("restart %s once with --accept-cut=%s. This discards the damaged last entry of its Raft"
            + " log, and can lose acknowledged writes.")
        .formatted(best.name(), best.cut());
  }

  private String forceAdvice(Voter best) {
    // This many logs intersect every quorum, unless a voter was added that they do not know.
    boolean meetsEachQuorum = readable.size() > voters.size() - quorum();
    List<NodeId> running =
        votersIn(Condition.SET_ASIDE, Condition.LOST_RECORD, Condition.INTACT).stream()
            .filter(other -> !other.equals(best))
            .map(Voter::id)
            .toList();
    return "run \"docker swarm init --force-new-cluster\" on %s. %s%s"
        .formatted(
            best.name(),
            meetsEachQuorum
                ? "It has all acknowledged writes, unless a manager joined while it was away."
                : "This can lose acknowledged writes: those that had not reached that manager.",
            running.isEmpty() ? "" : " Then, on the same manager, " + readmitAdvice(running));
  }

  private static String readmitAdvice(List<NodeId> managers) {
    String ids = managers.stream().map(NodeId::value).collect(Collectors.joining(" "));
    return ("run \"docker node demote %s\", wait until \"docker info\" on each demoted node shows"
            + " no error, and run \"docker node promote %s\".")
        .formatted(ids, ids);
  }

  private List<Voter> votersIn(Condition... any) {
    return voters.stream().filter(voter -> voter.is(any)).toList();
  }

  private static String names(List<Voter> some) {
    return some.stream().map(Voter::name).collect(Collectors.joining(", "));
  }
}
