package dev.waggle.sim.manager;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.raft.OwnEntries;
import dev.waggle.manager.core.agents.dispatch.RaftContacts;
import dev.waggle.manager.core.membership.cluster.FormerManagers;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.protocol.Epoch;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A replicated log that keeps Raft's promises and nothing more: committed entries are in one order,
 * a leader holds all of them, one leads per term. Everything else may go wrong: a deposed leader
 * may not know it yet, outcomes get lost, followers lag and are given snapshots.
 */
public final class SimLog {
  private static final int SNAPSHOT_LAG = 40;
  private static final long POLL = 100;

  /** A leader that reaches no majority is deposed within this time. */
  public static final long MISSED_WITHIN = RaftTuning.DEFAULT.leaderTimeout().toMillis();

  /** After a leader is gone the next one is there within this time. */
  public static final long ELECTED_WITHIN = 2_000;

  /** The interval at which a manager refreshes which other managers it reaches. */
  public static final long HEARD_EVERY = RaftContacts.POLL_MILLIS;

  /** One committed entry; empty bytes are a leader's first entry. */
  public static final class Entry {
    private final long index;
    private final long term;
    private final byte[] bytes;
    private Optional<Transaction> decoded = Optional.empty();

    public Entry(long index, long term, byte[] bytes) {
      this.index = index;
      this.term = term;
      this.bytes = bytes;
    }

    public long index() {
      return index;
    }

    public long term() {
      return term;
    }

    byte[] bytes() {
      return bytes;
    }

    boolean isFirstOfLeader() {
      return bytes.length == 0;
    }

    /** Returns the decoded transaction. It is immutable, so the replicas share it. */
    Transaction transaction() {
      if (decoded.isEmpty()) {
        decoded = Optional.of(EntryCodec.decode(bytes));
      }
      return decoded.get();
    }
  }

  private final Simulation world;
  private final Dice dice;
  private final Epoch epoch;
  private final SimGroup group;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Boolean> fetching = new HashMap<>();
  private ClusterState first = ClusterState.empty();
  private long term;
  private Optional<SimHost> leader = Optional.empty();
  private long leaderlessSince;
  private long electionTakes;

  public SimLog(Simulation world, Dice dice, Epoch epoch) {
    this.world = world;
    this.dice = dice;
    this.epoch = epoch;
    this.group = new SimGroup(world);
  }

  public Epoch epoch() {
    return epoch;
  }

  public SimGroup group() {
    return group;
  }

  public long epochCount() {
    return epoch.count();
  }

  /** Returns all voters, including those that are down. */
  public List<SimHost> voters() {
    return group.voters();
  }

  /** Starts with a prefix of an earlier log that reaches at least this index. */
  public void beginWith(SimLog earlier, long index) {
    first = earlier.first;
    entries.addAll(
        earlier.entries.subList(0, index == 0 ? 0 : (int) dice.between(index, earlier.size())));
    term = entries.isEmpty() ? 0 : entries.getLast().term();
  }

  /** Begins with a snapshot. Nobody reads the entries below it. */
  public void beginWith(ClusterState restored) {
    first = restored;
    term = restored.appliedTerm();
    while (size() < restored.appliedIndex()) {
      append(new byte[0]);
    }
  }

  /** Returns the leader, if this member can reach it. */
  public Optional<SimHost> leaderOf(SimHost member) {
    return leader.filter(l -> group.isOpen(member) && lets(l, member));
  }

  /** Whether that member accepts the Raft connection of the other. */
  public boolean lets(SimHost member, SimHost other) {
    return group.isOpen(member)
        && world.network().connects(member, other)
        && (group.votesNow(other)
            || !FormerManagers.isRefusedOnRaftPort(
                member.manager().orElseThrow().state(),
                group.seenBy(member),
                leader.isPresent(),
                other.id()));
  }

  /** Makes a voter of a learner, which has all entries then. It may not have applied them. */
  public void promote(SimHost learner) {
    world.trace().line(learner.name(), "votes");
    group.addVoter(learner);
  }

  public void evict(String raftId) {
    group.removeVoter(raftId);
    if (leader.filter(l -> !group.votesNow(l)).isPresent()) {
      lose(0);
    }
  }

  public void start() {
    poll();
  }

  public Optional<SimHost> leader() {
    return leader;
  }

  public long term() {
    return term;
  }

  // --- elections

  private void poll() {
    if (leader
        .filter(l -> l.isPaused() ? group.canReplace(l) : !group.hasMajority(l))
        .isPresent()) {
      lose(dice.between(200, MISSED_WITHIN));
    } else if (leader.isPresent() && world.faults().strikes(Fault.LEADER_CHANGE)) {
      lose(world.faults().strikes(Fault.LEADER_DEPOSED_UNAWARE) ? dice.between(100, 900) : 0);
    } else if (leader.isEmpty() && world.now() - leaderlessSince >= electionTakes) {
      elect();
    }
    group.members().forEach(this::feed);
    world.queue().after(POLL, this::poll);
  }

  /** Deposes the leader, which notices only after {@code unawareFor} milliseconds. */
  private void lose(long unawareFor) {
    SimHost old = leader.orElseThrow();
    world.trace().line(old.name(), "deposed in term " + term);
    leader = Optional.empty();
    leaderlessSince = world.now();
    electionTakes = dice.between(200, 1_200);
    if (unawareFor == 0) {
      old.process(() -> old.manager().ifPresent(SimManager::following));
    } else {
      long then = term;
      old.later(
          unawareFor,
          () -> old.manager().filter(m -> m.term() <= then).ifPresent(SimManager::following));
    }
  }

  public void stepDown(SimHost host, String why) {
    if (leader.filter(l -> l == host).isPresent()) {
      world.trace().line(host.name(), "steps down: " + why);
      lose(0);
    } else {
      host.manager().ifPresent(SimManager::following);
    }
  }

  /** Deposes the leader, which notices only after this time. */
  public void deposeUnaware(long millis) {
    lose(millis);
  }

  /** Truncates the log to a backup, and resets the term to the backup's. */
  public void restore(Backup backup) {
    leader = Optional.empty();
    leaderlessSince = world.now();
    term = backup.term();
    entries.subList((int) backup.size(), entries.size()).clear();
    fetching.clear();
  }

  /** The size and term of the log when a backup was taken. */
  public record Backup(long size, long term) {}

  public Backup backup() {
    return new Backup(size(), term);
  }

  public void hostGone(SimHost host) {
    group.closed(host);
    fetching.remove(host.name());
    if (leader.filter(l -> l == host).isPresent()) {
      leader = Optional.empty();
      leaderlessSince = world.now();
      electionTakes = dice.between(900, ELECTED_WITHIN);
    }
  }

  public void hostBack(SimHost host) {
    group.opened(host);
    feed(host);
  }

  private void elect() {
    List<SimHost> candidates =
        group.members().stream().filter(v -> group.votesNow(v) && group.hasMajority(v)).toList();
    if (candidates.isEmpty()) {
      return;
    }
    SimHost elected = dice.oneOf(candidates);
    SimManager manager = elected.manager().orElseThrow();
    applyUpTo(size(), manager);
    term++;
    leader = Optional.of(elected);
    world.trace().line(elected.name(), "leads in term " + term);
    append(new byte[0]);
    manager.apply(entries.getLast());
    world.invariants().elected(manager);
    manager.leading(term);
  }

  // --- proposals

  void propose(SimHost from, OwnEntries own, Transaction tx, Consumer<Outcome> done) {
    byte[] bytes = tx.isEmpty() ? new byte[0] : own.encode(tx);
    long asked = tx.term();
    if (world.faults().strikes(Fault.PROPOSAL_LOST)) {
      if (leads(from, asked) && dice.chance(0.5)) {
        lose(0);
      }
      from.later(5, () -> done.accept(new Outcome.NotDone("refused before it was sent")));
      return;
    }
    if (world.faults().threatens(Fault.PROPOSAL_OF_AN_OLD_TERM)) {
      if (leads(from, asked)) {
        lose(0);
      }
      from.later(dice.between(300, 4_000), () -> tooLate(from, asked, bytes, done));
      return;
    }
    from.later(dice.between(1, 6), () -> commit(from, asked, bytes, done));
  }

  /** Appends a re-elected leader's proposal of an earlier term, as the Raft library would. */
  private void tooLate(SimHost from, long asked, byte[] bytes, Consumer<Outcome> done) {
    boolean leadsAnew = term > asked && leader.filter(l -> l == from).isPresent();
    if (!leadsAnew || bytes.length == 0 || !group.hasMajority(from)) {
      commit(from, asked, bytes, done);
      return;
    }
    world.faults().happened(Fault.PROPOSAL_OF_AN_OLD_TERM);
    world.trace().line(from.name(), "appends an entry of term " + asked + " in term " + term);
    Entry entry = append(bytes);
    from.manager().orElseThrow().apply(entry);
    done.accept(new Outcome.NotDone("its term was over"));
    group.members().forEach(this::feed);
  }

  private boolean leads(SimHost host, long inTerm) {
    return term == inTerm && leader.filter(l -> l == host).isPresent();
  }

  private void commit(SimHost from, long asked, byte[] bytes, Consumer<Outcome> done) {
    if (!leads(from, asked)) {
      boolean known = dice.chance(0.5);
      done.accept(
          known
              ? new Outcome.NotDone("another term's entry took its place")
              : new Outcome.Unknown("deposed"));
      return;
    }
    if (!group.hasMajority(from)) {
      from.later(50, () -> commit(from, asked, bytes, done));
      return;
    }
    if (world.faults().strikes(Fault.OUTCOME_UNKNOWN_NOT_DONE)) {
      lose(0);
      done.accept(new Outcome.Unknown("deposed before a majority had it"));
      return;
    }
    if (bytes.length == 0) {
      done.accept(new Outcome.Committed(from.manager().orElseThrow().appliedIndex()));
      return;
    }
    Entry entry = append(bytes);
    if (world.faults().strikes(Fault.OUTCOME_UNKNOWN_DONE)) {
      lose(0);
      done.accept(new Outcome.Unknown("deposed after a majority had it"));
      return;
    }
    SimManager manager = from.manager().orElseThrow();
    Outcome committed = new Outcome.Committed(entry.index());
    if (world.faults().strikes(Fault.OUTCOME_BEFORE_APPLY)) {
      done.accept(committed);
      manager.apply(entry);
    } else {
      manager.apply(entry);
      done.accept(committed);
    }
    group.members().forEach(this::feed);
  }

  private Entry append(byte[] bytes) {
    Entry entry = new Entry(entries.size() + 1L, term, bytes);
    entries.add(entry);
    return entry;
  }

  // --- followers

  /** Schedules a follower's catch-up, if it can reach the leader. */
  private void feed(SimHost host) {
    Optional<SimManager> manager = host.manager();
    boolean reached = leaderOf(host).filter(l -> l != host).isPresent();
    if (!reached || manager.isEmpty() || fetching.getOrDefault(host.name(), false)) {
      return;
    }
    long lag = entries.size() - manager.get().appliedIndex();
    if (lag <= 0) {
      return;
    }
    fetching.put(host.name(), true);
    boolean lagging = world.faults().strikes(Fault.FOLLOWER_LAGS);
    host.later(
        lagging ? dice.between(500, 3_000) : dice.between(2, 15),
        () -> {
          fetching.put(host.name(), false);
          host.manager().filter(m -> m == manager.get()).ifPresent(this::catchUp);
        });
  }

  private void catchUp(SimManager replica) {
    long lag = entries.size() - replica.appliedIndex();
    Optional<SimManager> source = leader.flatMap(SimHost::manager);
    if (lag > SNAPSHOT_LAG && source.isPresent()) {
      world.faults().happened(Fault.SNAPSHOT_INSTALLED);
      replica.install(EntryCodec.decodeSnapshot(source.get().snapshot()));
    }
    // A lagging follower passes through old states, and its node acts on them.
    boolean partly = world.faults().threatens(Fault.FOLLOWER_LAGS);
    applyUpTo(partly ? dice.between(replica.appliedIndex(), size()) : size(), replica);
  }

  private void applyUpTo(long index, SimManager replica) {
    if (replica.appliedIndex() < first.appliedIndex()) {
      replica.install(first.snapshot());
    }
    while (replica.appliedIndex() < index) {
      replica.apply(entries.get((int) replica.appliedIndex()));
    }
  }

  public long size() {
    return entries.size();
  }
}
