package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.FutureCallback;
import dev.waggle.manager.adapter.raft.RaftMessageCodec;
import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.LogFailedException;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Members of one group in one thread and in virtual time: real nodes, logs and codec; simulated are
 * network, views, disks and power. Checks after every step the {@link RaftProperties}.
 */
final class SimulatedGroup {
  private record Happening(long time, long order, Runnable what) {}

  private record Entry(long term, String text) {}

  final class Member implements StateMachine {
    final String id;
    final String raftId;
    SimulatedDisk disk = new SimulatedDisk();
    RaftNode node;
    ChecksummedLog log;
    boolean up;
    long index;
    int starts;
    long pausedUntil;

    /** How long each fsync blocks the member's thread. */
    long fsyncMillis;

    private long forcesBeforeStep;
    int installs;
    int ticks;

    /** An event has come since its last tick. */
    private boolean woken;

    final TreeMap<Long, String> state = new TreeMap<>();
    Leadership leadership = new Leadership.NoLeader();

    /** The machine of each raft id in this member's view; the newer one for a duplicate id. */
    Map<String, String> machines = Map.of();

    Member(String id, String raftId) {
      this.id = id;
      this.raftId = raftId;
    }

    private long waitedInStep() {
      return (disk.forces() - forcesBeforeStep) * fsyncMillis;
    }

    boolean isCopy() {
      return !id.equals(raftId);
    }

    @Override
    public void apply(long at, long term, byte[] payload) {
      if (at != index + 1) {
        throw new AssertionError(id + " applies " + at + " after " + index);
      }
      index = at;
      String text = new String(payload, StandardCharsets.UTF_8);
      Entry known = committed.putIfAbsent(at, new Entry(term, text));
      if (known != null && !known.equals(new Entry(term, text))) {
        throw new AssertionError(id + " applies " + text + " at " + at + ", others " + known);
      }
      state.put(at, text);
    }

    @Override
    public long pauseMillis() {
      return pauseMillis;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public byte[] snapshot() {
      return (index
              + "\n"
              + state.entrySet().stream()
                  .map(e -> e.getKey() + " " + e.getValue() + "\n")
                  .collect(Collectors.joining()))
          .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void install(long at, long term, byte[] snapshot) {
      assertThat(at).as("%s never goes back", id).isGreaterThan(index);
      state.clear();
      List<String> lines = new String(snapshot, StandardCharsets.UTF_8).lines().toList();
      assertThat(Long.parseLong(lines.getFirst())).isEqualTo(at);
      for (String line : lines.subList(1, lines.size())) {
        String[] parts = line.split(" ", -1);
        state.put(Long.parseLong(parts[0]), parts[1]);
      }
      index = at;
      installs++;
      assertThat(state)
          .as("what %s installed at %d", id, at)
          .isEqualTo(texts(committed.headMap(at, true)));
    }

    @Override
    public void leadership(Leadership now) {
      leadership = now;
    }

    boolean leads() {
      return up && leadership instanceof Leadership.Leading;
    }
  }

  final SplittableRandom random;
  final TreeMap<String, Member> members = new TreeMap<>();
  final RaftProperties properties = new RaftProperties();
  final TreeMap<Long, Entry> committed = new TreeMap<>();
  final TreeMap<Long, String> acknowledged = new TreeMap<>();
  final Set<String> refused = new TreeSet<>();
  final Set<String> unknown = new TreeSet<>();
  final Map<String, Integer> counts = new TreeMap<>();
  private final PriorityQueue<Happening> queue =
      new PriorityQueue<>((a, b) ->
          a.time() != b.time()
              ? Long.compare(a.time(), b.time())
              : Long.compare(a.order(), b.order()));
  private final Map<String, Integer> side = new HashMap<>();
  private final RaftTuning tuning;
  private RaftRules rules;
  private Optional<AssertionError> violation = Optional.empty();
  private final Set<String> cut = new TreeSet<>();
  private final Set<String> hidden = new TreeSet<>();
  private Wire wire = (_, _, message) -> Optional.of(message);
  private long order;
  private int written;
  private Optional<Member> runOn = Optional.empty();
  long now;
  double loss;
  double duplicates;
  double stragglers;
  long slowest = 20;

  /** The longest random CPU stall of a member, in ms. Its events wait meanwhile. */
  long starving;

  /** The value of each member's {@link StateMachine#pauseMillis}. */
  long pauseMillis;

  /** Lets a test change or drop messages in flight. */
  interface Wire {
    Optional<RaftMessage> carry(String from, String to, RaftMessage message);
  }

  SimulatedGroup(long seed, RaftTuning tuning, List<String> ids, List<String> voters) {
    this(seed, tuning, RaftRules.ALL, ids, voters);
    all().forEach(this::start);
  }

  /** Creates the members with these rules, without starting them. */
  SimulatedGroup(
      long seed, RaftTuning tuning, RaftRules rules, List<String> ids, List<String> voters) {
    this.random = new SplittableRandom(seed);
    this.tuning = tuning;
    this.rules = rules;
    for (String id : ids) {
      Member member = new Member(id, id);
      members.put(id, member);
      side.put(id, 0);
      if (voters.contains(id)) {
        bootstrap(member, voters);
      }
    }
  }

  /** Appends entries of these terms before the start. Each text names its index and term. */
  void preload(String id, long... terms) {
    ChecksummedLog log = ChecksummedLog.open(members.get(id).disk, SimulatedDisk.CIPHER);
    for (long term : terms) {
      byte[] text = ("e" + (log.lastAppended() + 1) + "." + term).getBytes(StandardCharsets.UTF_8);
      log.append(log.lastAppended() + 1, List.of(new LogEntry(term, text)));
    }
  }

  /** Appends a voter configuration before the start. */
  void preload(String id, long term, List<String> voters) {
    ChecksummedLog log = ChecksummedLog.open(members.get(id).disk, SimulatedDisk.CIPHER);
    log.append(log.lastAppended() + 1, List.of(VoterHistory.entry(term, voters)));
  }

  /** Stores a vote before the start. */
  void votes(String id, long term, String candidate) {
    ChecksummedLog.open(members.get(id).disk, SimulatedDisk.CIPHER)
        .vote(term, Optional.of(candidate));
  }

  /** Sets the commit index before the start. The next write records it. */
  void commits(String id, long index) {
    ChecksummedLog.open(members.get(id).disk, SimulatedDisk.CIPHER).commitIndex(index);
  }

  /** Replaces a stopped member's disk with an older copy. */
  void putBack(Member member, SimulatedDisk older) {
    member.disk = older;
    properties.restored(member.id);
  }

  /** Drops all appends to that member. Votes still arrive. */
  void loseAppendsTo(String id) {
    wire =
        (_, to, message) ->
            to.equals(id) && message instanceof RaftMessage.Append
                ? Optional.empty()
                : Optional.of(message);
  }

  /** Sets the rules of members that start from now on. */
  void rules(RaftRules next) {
    rules = next;
  }

  void onTheWire(Wire next) {
    wire = next;
  }

  /** As if a leader of term 1 had written the configuration to all. */
  private static void bootstrap(Member member, List<String> voters) {
    ChecksummedLog log = ChecksummedLog.open(member.disk, SimulatedDisk.CIPHER);
    log.append(1, List.of(VoterHistory.entry(1, voters)));
  }

  void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  // --- members

  void start(Member member) {
    member.disk.powerBack();
    member.starts++;
    member.pausedUntil = 0;
    member.index = 0;
    member.state.clear();
    member.leadership = new Leadership.NoLeader();
    int start = member.starts;
    Optional<byte[]> before = member.disk.read("entries");
    ChecksummedLog log = ChecksummedLog.open(member.disk, SimulatedDisk.CIPHER, true, rules);
    if (log.lostRecord().isPresent()) {
      count("lost record");
    } else if (before.filter(b -> !Arrays.equals(b, member.disk.get("entries"))).isPresent()) {
      count("half-written");
    }
    Background background =
        (work, then) -> {
          work.run();
          at(random.nextLong(200), () -> event(member, start, then));
        };
    RaftMember identity = new RaftMember(member.raftId, List.of(), tuning);
    member.node =
        Nodes.of(
            new Replica(identity, log, member, background, rules),
            (to, message) -> send(member, to, message));
    member.log = log;
    properties.restarted(member.id);
    member.node.start(now);
    properties.stepped(member.id, member.node, log);
    member.up = true;
    member.machines = Map.of();
    tickLater(member, start);
    changeViews();
  }

  private void tickLater(Member member, int start) {
    at(
        25,
        () -> {
          if (member.up && member.starts == start) {
            if (member.woken || now >= member.node.idleUntil()) {
              tick(member, start);
            }
            tickLater(member, start);
            if (starving > 0 && now >= member.pausedUntil && random.nextInt(20) == 0) {
              member.pausedUntil = now + random.nextLong(starving);
            }
          }
        });
  }

  private void tick(Member member, int start) {
    if (member.pausedUntil <= now) {
      event(member, start, () -> member.node.tick(now));
      member.woken = false;
      member.ticks++;
    }
  }

  /** Stalls the member's thread. Like the real one, it then ticks before it reads. */
  void pause(Member member, long millis) {
    int start = member.starts;
    member.pausedUntil = Math.max(member.pausedUntil, now + millis);
    at(millis, () -> tick(member, start));
  }

  /** Runs a batch of events and flushes. A disk error crashes the member; others are thrown. */
  private void event(Member member, int start, Runnable what) {
    if (!member.up || member.starts != start) {
      return;
    }
    if (runOn.isPresent()) {
      what.run(); // part of a batch, which flushes later
      return;
    }
    if (member.pausedUntil > now) {
      at(member.pausedUntil - now, () -> event(member, start, what));
      return;
    }
    try {
      member.woken = true;
      member.forcesBeforeStep = member.disk.forces();
      what.run();
      member.node.flush(now);
      if (member.waitedInStep() > 0) {
        pause(member, member.waitedInStep());
      }
      properties.stepped(member.id, member.node, member.log);
      violation.ifPresent(broken -> {
        throw broken;
      });
    } catch (LogFailedException _) {
      count("crash while writing");
      crash(member);
    }
  }

  /** Delivers all events of the action to the member in one batch, with one flush. */
  void inOneRun(Member member, Runnable what) {
    event(
        member,
        member.starts,
        () -> {
          runOn = Optional.of(member);
          what.run();
          runOn = Optional.empty();
        });
  }

  void resign(Member member) {
    event(member, member.starts, () -> member.node.resign(now));
  }

  void crash(Member member) {
    if (!member.up) {
      return;
    }
    member.up = false;
    member.leadership = new Leadership.NoLeader();
    try {
      member.node.close();
    } catch (LogFailedException _) {
      // the member has crashed anyway
    }
    member.leadership = new Leadership.NoLeader();
    stopCopiesOf(member.raftId);
    changeViews();
  }

  // --- a machine with a copy of another's disk

  /** Starts a second member from a copy of this one's disk, in the same partition. */
  void runCopyOf(Member original) {
    Member copy = new Member(original.id + " copy", original.raftId);
    copy.disk = original.disk.copy();
    properties.restored(copy.id); // forget the terms and votes of an earlier copy
    members.put(copy.id, copy);
    side.put(copy.id, side.get(original.id));
    count("copied disk");
    start(copy);
  }

  /** Stops the copies, also when either machine crashes: a lone copy is just an older disk. */
  void stopCopiesOf(String raftId) {
    List<Member> copies =
        members.values().stream().filter(m -> m.isCopy() && m.raftId.equals(raftId)).toList();
    for (Member copy : copies) {
      members.remove(copy.id);
      crash(copy);
    }
  }

  boolean hasCopy(Member member) {
    return members.values().stream().filter(m -> m.raftId.equals(member.raftId)).count() > 1;
  }

  /** Crashes all members at once and restarts them. */
  void cutPower() {
    all().forEach(this::crash);
    all().forEach(this::start);
  }

  // --- network

  void at(long delay, Runnable what) {
    queue.add(new Happening(now + delay, order++, what));
  }

  private boolean connected(String a, String b) {
    return side.get(a).equals(side.get(b));
  }

  private boolean carries(String from, String to) {
    return connected(from, to) && !cut.contains(from + ">" + to);
  }

  /** Drops messages in this direction, without changing any view. */
  void cutOneWay(String from, String to) {
    cut.add(from + ">" + to);
  }

  /** As {@link #cutOneWay}, both ways. */
  void cut(String a, String b) {
    cutOneWay(a, b);
    cutOneWay(b, a);
  }

  /** Gives each of these members a view of only itself and its copy. Messages still pass. */
  void hide(String... ids) {
    hidden.addAll(List.of(ids));
    changeViews();
  }

  private boolean see(Member one, Member other) {
    return one.raftId.equals(other.raftId)
        || !hidden.contains(one.raftId) && !hidden.contains(other.raftId);
  }

  private void send(Member from, String raftId, RaftMessage message) {
    String to = from.machines.getOrDefault(raftId, raftId);
    Optional<RaftMessage> carried = wire.carry(from.id, to, message);
    if (carried.isEmpty() || random.nextDouble() < loss) {
      count("lost");
      return;
    }
    byte[] bytes = RaftMessageCodec.encode(carried.get());
    deliver(from, to, bytes, random.nextLong(slowest));
    if (random.nextDouble() < duplicates) {
      count("duplicated");
      deliver(from, to, bytes, random.nextLong(2 * slowest));
    }
    if (random.nextDouble() < stragglers) {
      count("repeated late");
      deliver(from, to, bytes, random.nextLong(5_000));
    }
  }

  private void deliver(Member from, String to, byte[] bytes, long delay) {
    Member receiver = members.get(to);
    if (receiver == null || receiver.isCopy() && receiver.machines.isEmpty()) {
      return; // gone, or not in the group before its own view says so
    }
    int start = receiver.starts;
    at(
        1 + delay + from.waitedInStep(),
        () -> {
          if (carries(from.id, to)) {
            RaftMessage decoded = decode(bytes);
            event(receiver, start, () -> receiver.node.receive(now, from.raftId, decoded));
          }
        });
  }

  private static RaftMessage decode(byte[] bytes) {
    try {
      return RaftMessageCodec.decode(bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Splits the members into two random sides. A copy stays with its original. */
  void partition() {
    members.values().stream()
        .filter(m -> !m.isCopy())
        .forEach(m -> side.put(m.id, random.nextInt(2)));
    copiesFollow();
    count("partition");
    changeViews();
  }

  void isolate(Member alone) {
    members.values().forEach(m -> side.put(m.id, m.raftId.equals(alone.raftId) ? 1 : 0));
    changeViews();
  }

  private void copiesFollow() {
    members.values().forEach(m -> side.put(m.id, side.get(m.raftId)));
  }

  void heal() {
    members.keySet().forEach(id -> side.put(id, 0));
    cut.clear();
    hidden.clear();
    loss = 0;
    duplicates = 0;
    stragglers = 0;
    changeViews();
  }

  /** Delivers a new view to each member after a random delay. */
  private void changeViews() {
    for (Member member : members.values()) {
      int start = member.starts;
      at(1 + random.nextLong(400), () -> event(member, start, () -> view(member)));
    }
  }

  private void view(Member of) {
    List<Member> inView =
        members.values().stream()
            .filter(m -> m.up && connected(m.id, of.id) && see(m, of))
            .toList();
    of.machines = new TreeMap<>();
    inView.forEach(m -> of.machines.put(m.raftId, m.id));
    boolean twice = of.machines.size() < inView.size();
    Set<String> others = new TreeSet<>(of.machines.keySet());
    others.remove(of.raftId);
    of.node.onView(now, others, twice);
  }

  // --- work

  /** Runs checks in a future's callback, and saves a failure that the future would swallow. */
  private void check(Runnable checks) {
    try {
      checks.run();
    } catch (AssertionError e) {
      violation = Optional.of(e);
    }
  }

  /** Proposes a write at the member, if it believes that it leads. */
  void write(Member member) {
    if (!member.leads()) {
      return;
    }
    String text = "w" + written++;
    FutureCallback<CommittedEntry> done = new FutureCallback<>();
    done.whenComplete((p, e) -> {
      if (p != null) {
        acknowledged.put(p.index(), text);
        check(() ->
            assertThat(committed.get(p.index()))
                .as("acknowledged to the client of %s", member.id)
                .isEqualTo(new Entry(p.term(), text)));
      } else if (e instanceof NotLeaderException) {
        refused.add(text);
      } else {
        unknown.add(text);
      }
    });
    long term = ((Leadership.Leading) member.leadership).term();
    byte[] payload = text.getBytes(StandardCharsets.UTF_8);
    event(member, member.starts, () -> member.node.propose(now, term, payload, done));
  }

  void read(Member member) {
    if (!member.up) {
      return;
    }
    long mustSee = acknowledged.isEmpty() ? 0 : acknowledged.lastKey();
    FutureCallback<Long> done = new FutureCallback<>();
    done.thenAccept(index -> {
      count("read");
      check(() -> {
        assertThat(index)
            .as("%s reads what was acknowledged", member.id)
            .isGreaterThanOrEqualTo(mustSee);
        assertThat(member.index).isGreaterThanOrEqualTo(index);
      });
    });
    event(member, member.starts, () -> member.node.read(done));
  }

  void change(Member leader, String raftId, boolean add) {
    FutureCallback<CommittedEntry> done = new FutureCallback<>();
    done.thenAccept(_ -> count(add ? "added" : "removed"));
    event(leader, leader.starts, () -> leader.node.changeVoter(now, raftId, add, done));
  }

  /** Returns a copy of the member list, since crashing one member may remove others. */
  List<Member> all() {
    return List.copyOf(members.values());
  }

  Member any() {
    List<Member> all = all();
    return all.get(random.nextInt(all.size()));
  }

  Optional<Member> leader() {
    return members.values().stream()
        .filter(Member::leads)
        .max((a, b) -> Long.compare(a.node.term(), b.node.term()));
  }

  // --- time

  void run(Duration howLong) {
    long end = now + howLong.toMillis();
    while (!queue.isEmpty() && queue.peek().time() <= end) {
      Happening next = queue.poll();
      now = next.time();
      next.what().run();
    }
    now = end;
  }

  @Override
  public String toString() {
    return members.values().stream()
        .map(m -> "\n" + m.id + " " + m.node.status(Optional.empty()))
        .collect(Collectors.joining());
  }

  private static TreeMap<Long, String> texts(Map<Long, Entry> entries) {
    TreeMap<Long, String> texts = new TreeMap<>();
    entries.forEach((index, entry) -> texts.put(index, entry.text()));
    return texts;
  }

  /** Asserts that acknowledged writes are committed, refused ones are not, and all agree. */
  void checkAgreement() {
    acknowledged.forEach((index, text) -> assertThat(committed.get(index).text()).isEqualTo(text));
    assertThat(committed.values().stream().map(Entry::text)).noneMatch(refused::contains);
    long highest = committed.isEmpty() ? 0 : committed.lastKey();
    TreeMap<Long, String> expected = texts(committed);
    for (Member member : members.values()) {
      assertThat(member.index).as("%s is caught up", member.id).isEqualTo(highest);
      assertThat(member.state).as("state of %s", member.id).isEqualTo(expected);
    }
  }
}
