package dev.waggle.sim.world;

import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.sim.agent.SimLoad;
import dev.waggle.sim.agent.SimRegistry;
import dev.waggle.sim.agent.SimStorage;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.check.LifecycleChecks;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.manager.SimManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A simulated swarm with its hosts, network and virtual time, determined by one seed. */
public final class Simulation {
  private static final Instant START = Instant.parse("2026-11-24T07:00:00Z");
  private static final long CRASH_POLL = 500;

  private final long seed;
  private final Set<Bug> bugs;
  private final EventQueue queue = new EventQueue();
  private final Trace trace;
  private final Dice networkDice;
  private final Dice engineDice;
  private final Dice idDice;
  private final Dice workDice;
  private final Dice logDice;
  private final Dice nodeDice;
  private final Faults faults;
  private final SimNetwork network;
  private final SimSwarm swarm = new SimSwarm(this);
  private final SimLoad load = new SimLoad(this);
  private final SimStorage storage = new SimStorage(this);
  private final SimRegistry registry = new SimRegistry();
  private final Trouble trouble = new Trouble(this);
  private final LifecycleChecks lifecycle = new LifecycleChecks(this);
  private final Map<Epoch, SimLog> logs = new LinkedHashMap<>();
  private final Map<String, SimHost> named = new HashMap<>();
  private SimLog log;
  private Duration certificateLifetime = Duration.ofDays(90);
  private boolean maySplit;
  private boolean withNetworks;
  private boolean large;
  private final Invariants invariants;
  private final List<SimHost> hosts = new ArrayList<>();

  /** Creates a simulation with these bugs planted. */
  public Simulation(long seed, Bug... planted) {
    this.seed = seed;
    this.bugs = Set.of(planted);
    trace = new Trace(queue, seed);
    SplittableRandom root = new SplittableRandom(seed);
    networkDice = new Dice(root.split());
    engineDice = new Dice(root.split());
    idDice = new Dice(root.split());
    workDice = new Dice(root.split());
    faults = new Faults(new Dice(root.split()));
    network = new SimNetwork(queue, networkDice, faults);
    logDice = new Dice(root.split());
    nodeDice = new Dice(root.split());
    invariants = new Invariants(this);
    log = logOf(new Epoch(1, "first"));
    crash();
  }

  private void crash() {
    hosts.stream().filter(SimHost::isPowered).forEach(host -> host.engine().endSome());
    queue.after(CRASH_POLL, this::crash);
  }

  /** Makes agents send network reports. Until then they act as a version without networks. */
  public void beginNetworks() {
    withNetworks = true;
  }

  public boolean hasNetworks() {
    return withNetworks;
  }

  /** Limits each check to the objects that an entry touched, to keep large swarms fast. */
  public void beginLarge() {
    large = true;
  }

  public boolean isLarge() {
    return large;
  }

  public long seed() {
    return seed;
  }

  public boolean has(Bug bug) {
    return bugs.contains(bug);
  }

  public long now() {
    return queue.now();
  }

  public Instant wallClock() {
    return START.plusMillis(queue.now());
  }

  public EventQueue queue() {
    return queue;
  }

  public Trace trace() {
    return trace;
  }

  public Faults faults() {
    return faults;
  }

  public SimNetwork network() {
    return network;
  }

  public SimLog log() {
    return log;
  }

  /** Returns the log of an epoch, and creates it on first use. */
  public SimLog logOf(Epoch epoch) {
    if (!logs.containsKey(epoch)) {
      logs.put(epoch, new SimLog(this, logDice, epoch));
      logs.get(epoch).start();
    }
    return logs.get(epoch);
  }

  public void discardLog(Epoch epoch) {
    logs.remove(epoch);
  }

  /** Makes that manager's log the one that is checked, after a force or a restore. */
  public void goesOnWith(SimManager forced) {
    log = forced.log();
    invariants.cutBackTo(forced.state());
  }

  /** From now on nodes may leave, or follow another epoch than the one that is checked. */
  public void beginMembershipChanges(Duration ofCertificates) {
    maySplit = true;
    certificateLifetime = ofCertificates;
  }

  public boolean maySplit() {
    return maySplit;
  }

  public Duration certificateLifetime() {
    return certificateLifetime;
  }

  public LifecycleChecks lifecycle() {
    return lifecycle;
  }

  public Dice nodeDice() {
    return nodeDice;
  }

  public SimSwarm swarm() {
    return swarm;
  }

  public SimStorage storage() {
    return storage;
  }

  public SimRegistry registry() {
    return registry;
  }

  public SimLoad load() {
    return load;
  }

  public Trouble trouble() {
    return trouble;
  }

  public Invariants invariants() {
    return invariants;
  }

  public Dice networkDice() {
    return networkDice;
  }

  public Dice engineDice() {
    return engineDice;
  }

  public Dice idDice() {
    return idDice;
  }

  public Dice workDice() {
    return workDice;
  }

  public List<SimHost> hosts() {
    return hosts;
  }

  /** Adds the machine and powers it on. */
  public void add(SimHost host) {
    hosts.add(host);
    named.put(host.name(), host);
    host.powerOn();
  }

  /** Removes the machine from the simulation. */
  public void forget(SimHost host) {
    hosts.remove(host);
    named.remove(host.name(), host);
  }

  /** Members of the log, whether they are up or not. */
  public List<SimHost> voters() {
    return log.voters();
  }

  /** The machine that has this host and port now. */
  public Optional<SimHost> hostAt(String address) {
    return Optional.ofNullable(named.get(address.substring(0, address.indexOf(':'))));
  }

  /** Returns the leaders of all epochs that accept writes now. */
  public List<SimManager> leaders() {
    return logs.values().stream()
        .flatMap(one -> one.leader().stream())
        .filter(host -> host.listens() && !host.isPaused())
        .flatMap(host -> host.manager().stream())
        .toList();
  }

  public SimHost host(String name) {
    return hosts.stream().filter(h -> h.name().equals(name)).findFirst().orElseThrow();
  }

  public Optional<SimHost> hostOf(NodeId id) {
    return hosts.stream().filter(h -> h.id().equals(id)).findFirst();
  }

  /** The manager that leads and knows it. */
  public Optional<SimManager> leader() {
    return log.leader().flatMap(SimHost::manager).filter(SimManager::isLeading);
  }

  /** What a linearizable read would show; the newest state while nobody leads. */
  public ClusterState state() {
    return leader().map(SimManager::state).orElse(invariants.newest());
  }

  // --- time

  public void pass(long millis) {
    long end = now() + millis;
    while (queue.runNext(end)) {
      // every event checks its invariants itself
    }
  }

  /** Polls the condition for at most {@code max}, and returns whether it holds. */
  public boolean passUntil(long max, BooleanSupplier condition) {
    long end = now() + max;
    while (now() < end && !condition.getAsBoolean()) {
      pass(250);
    }
    return condition.getAsBoolean();
  }

  /** Advances time until no process is paused. {@link Budgets} do not include pauses. */
  public void passPauses() {
    pass(hosts.stream().mapToLong(SimHost::pausedFor).max().orElse(0));
  }

  /** Lets time pass until the condition holds, at most {@code budget}; returns how long it took. */
  public long await(String what, long budget, BooleanSupplier condition) {
    long begin = now();
    long end = begin + budget;
    while (!condition.getAsBoolean()) {
      if (!queue.runNext(end)) {
        throw new Invariants.Broken("no " + what + " within " + budget + " ms", this);
      }
    }
    return now() - begin;
  }

  /** Lets the followers catch up; then all replicas are the same to the byte. */
  public void requireEqualReplicas() {
    await(
        "equal replicas",
        Budgets.LEADER,
        () -> voters().stream().allMatch(host -> isAtTheEnd(host)));
    List<String> replicas =
        voters().stream().map(host -> host.manager().orElseThrow().digest()).distinct().toList();
    invariants.require(replicas.size() == 1, "replicas differ: " + replicas);
  }

  private boolean isAtTheEnd(SimHost host) {
    return host.manager().filter(m -> m.appliedIndex() == log.size()).isPresent();
  }

  static boolean isAccepted(Verdict<?> verdict) {
    return verdict instanceof Verdict.Accepted;
  }
}
