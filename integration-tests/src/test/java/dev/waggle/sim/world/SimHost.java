package dev.waggle.sim.world;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.sim.agent.SimAgent;
import dev.waggle.sim.agent.SimContainers;
import dev.waggle.sim.agent.SimDisk;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.agent.SimKernel;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.lifecycle.SimDataDirectory;
import dev.waggle.sim.lifecycle.SimNode;
import dev.waggle.sim.lifecycle.SimRejoin;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.manager.SimManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One machine: its kernel, its engine and disk, and one process with the agent and perhaps a
 * manager. A restarted process knows only what is on disk.
 */
public final class SimHost {
  public static final long RESTART_TAKES = 700;

  /** How long a stopping process waits for a manager to acknowledge its stop. */
  public static final long STOP_NOTICE_TAKES = 8_000;

  private final List<MemberRow.Address> standaloneAddresses = new ArrayList<>();
  private final Simulation world;
  private final String name;
  private final NodeId id;
  private final SimEngine engine;
  private final SimKernel kernel;
  private final SimDisk disk;
  private final SimClock clock;
  private final SimDataDirectory dataDirectory = new SimDataDirectory();
  private final SimLocalVolumes volumes;
  private final SimRejoin rejoin;
  private final Listeners listeners;
  private Optional<SimNode> node = Optional.empty();
  private Optional<SimAgent> agent = Optional.empty();
  private Optional<SimManager> manager = Optional.empty();
  private boolean powered;
  private boolean up;
  private boolean starting;

  private SimLog log;

  private long incarnation;
  private long pausedUntil;
  private int boots;
  private long processSince;
  private long troubledUntil;

  SimHost(Simulation world, String name, NodeId id) {
    this(world, name, id, new SimDisk());
  }

  /** Creates a host with an existing disk. */
  SimHost(Simulation world, String name, NodeId id, SimDisk disk) {
    this.disk = disk;
    this.world = world;
    this.name = name;
    this.id = id;
    this.volumes = new SimLocalVolumes(id);
    this.engine = new SimEngine(world, this);
    this.kernel = new SimKernel(world, this);
    this.clock = new SimClock(world);
    this.log = world.log();
    this.rejoin = new SimRejoin(world, this);
    this.listeners =
        new Listeners(
            name + ":2377",
            name + ":2377",
            name + ":2378",
            Optional.empty(),
            Optional.empty(),
            false);
  }

  public String name() {
    return name;
  }

  public NodeId id() {
    return id;
  }

  /** Returns whether the machine is on, so that its kernel answers probes. */
  public boolean isPowered() {
    return powered;
  }

  /** Returns whether the node's process runs. */
  public boolean isUp() {
    return up;
  }

  /** Returns whether the launcher answers probes with "starting". */
  public boolean isStarting() {
    return starting;
  }

  /** Returns whether the node answers probes with "locked". */
  public boolean isLocked() {
    return node.filter(running -> running.ports().greetsAsLocked()).isPresent();
  }

  /** Returns a counter that grows whenever the process starts or ends. */
  public long incarnation() {
    return incarnation;
  }

  /** Returns when the current process started. */
  public long processSince() {
    return processSince;
  }

  /** Returns the time of the monotonic clock. */
  public long millis() {
    return clock.millis();
  }

  public Instant wallClock() {
    return clock.wallClock();
  }

  public long clockSetAgo() {
    return clock.setAgo();
  }

  /** Sets the rate of the monotonic clock and the offset of the wall clock. */
  public void setClock(double rate, Duration off) {
    clock.set(rate, off);
    world.trace().line(name, "clock at rate " + rate + ", off by " + off);
  }

  /** Records that the machine, its process or its network was unhealthy until now. */
  public void troubled() {
    troubledUntil = world.now();
  }

  /** Records a lost request or reply. It counts as unhealthy only without an open session. */
  void messageLost() {
    if (agent.filter(SimAgent::hasSession).isEmpty()) {
      troubled();
    }
  }

  /** Returns how long the machine has been healthy; zero if it is not. */
  public long wellFor() {
    boolean well = agent.isPresent() && !isPaused() && world.network().isWired(this);
    return well ? world.now() - Math.max(troubledUntil, pausedUntil) : 0;
  }

  public String bootId() {
    return name + "-boot-" + boots;
  }

  public SimEngine engine() {
    return engine;
  }

  public SimContainers containers() {
    return engine.containers();
  }

  public SimLocalVolumes volumes() {
    return volumes;
  }

  public SimKernel kernel() {
    return kernel;
  }

  public SimDisk disk() {
    return disk;
  }

  public Optional<SimManager> manager() {
    return manager;
  }

  public Optional<SimAgent> agent() {
    return agent;
  }

  public boolean votes() {
    return log.voters().contains(this);
  }

  public Optional<SimNode> node() {
    return node;
  }

  public SimDataDirectory dataDirectory() {
    return dataDirectory;
  }

  public SimRejoin rejoin() {
    return rejoin;
  }

  public Listeners listeners() {
    return listeners;
  }

  public ManagerAddress address() {
    return new ManagerAddress(id, listeners.advertise());
  }

  /** Whether its cluster port is open. */
  public boolean listens() {
    return node.filter(running -> running.ports().listens()).isPresent();
  }

  /** Returns the managers that the agent has stored, and those in the node's identity. */
  public List<ManagerAddress> knownManagers() {
    return Stream.concat(
            disk.managers().stream(),
            dataDirectory.identity().stream().flatMap(self -> self.managers().stream()))
        .distinct()
        .toList();
  }

  /** Sends a request to the node. It is dropped if the process does not run. */
  public void request(NodeRequest request) {
    process(() -> node.orElseThrow().request(request));
  }

  /** The log that its manager is a member of. */
  public SimLog log() {
    return log;
  }

  /** Runs the action in the process, after any pause. Drops it if the process has ended. */
  public void process(Runnable what) {
    if (!up) {
      return;
    }
    if (world.now() < pausedUntil) {
      long then = incarnation;
      world.queue().at(pausedUntil, () -> inIncarnation(then, what));
    } else {
      what.run();
    }
  }

  /** Runs the action after a delay, unless the process has ended or restarted by then. */
  public void later(long millis, Runnable what) {
    long then = incarnation;
    world.queue().after(millis, () -> inIncarnation(then, what));
  }

  private void inIncarnation(long then, Runnable what) {
    process(() -> {
      if (incarnation == then) {
        what.run();
      }
    });
  }

  public void powerOn() {
    troubled();
    powered = true;
    up = true;
    boots++;
    world.trace().line(name, "power on");
    startProcess();
  }

  public void powerOff() {
    world.trace().line(name, "power off");
    powered = false;
    up = false;
    incarnation++;
    endProcess();
    engine.powerOff();
    kernel.powerOff();
    log.hostGone(this);
  }

  /** Stops the process gracefully and restarts it after {@code away}. Containers run on. */
  public void stopProcess(long away) {
    world.trace().line(name, "process told to stop");
    long then = incarnation;
    Runnable end =
        () -> {
          if (incarnation == then) {
            restartProcess(away);
          }
        };
    agent.ifPresent(running -> running.stop(end));
    later(STOP_NOTICE_TAKES, end);
  }

  /** The process dies and starts again; containers run on. */
  public void restartProcess() {
    restartProcess(RESTART_TAKES);
  }

  private void restartProcess(long away) {
    world.trace().line(name, "process restart");
    incarnation++;
    endProcess();
    engine.processGone();
    log.hostGone(this);
    up = false;
    world
        .queue()
        .after(
            away,
            () -> {
              if (powered && !up) {
                up = true;
                startProcess();
              }
            });
  }

  /** Starts a stopped process, which is up after {@code takes} unless it is killed first. */
  public void launch(long takes) {
    world.trace().line(name, "process starting");
    starting = true;
    long then = incarnation;
    world
        .queue()
        .after(
            takes,
            () -> {
              if (incarnation == then) {
                up = true;
                startProcess();
              }
            });
  }

  /** The process dies and does not start again; containers run on, and the kernel answers. */
  public void killProcess() {
    world.trace().line(name, "process killed");
    incarnation++;
    endProcess();
    engine.processGone();
    log.hostGone(this);
    up = false;
  }

  /** The process starts again, and waits for its unlock key. */
  public void lock() {
    restartProcess(0);
    dataDirectory.lock();
  }

  public void unlock() {
    request(new NodeRequest.Unlock(new OpenKeys("key")));
  }

  /** Retires this node, and hands its containers and volumes to another. */
  void becomes(SimHost another) {
    killProcess();
    powered = false;
    engine.moveTo(another.engine);
    volumes.moveTo(another.volumes);
  }

  public void pause(long millis) {
    world.trace().line(name, "pause " + millis);
    pausedUntil = Math.max(pausedUntil, world.now() + millis);
  }

  /** Returns the remaining time of the process's pause. */
  public long pausedFor() {
    return Math.max(0, pausedUntil - world.now());
  }

  public boolean isPaused() {
    return world.now() < pausedUntil;
  }

  public void closeManager() {
    manager.ifPresent(SimManager::following);
    manager = Optional.empty();
    log.hostGone(this);
  }

  private void startProcess() {
    incarnation++;
    starting = false;
    pausedUntil = 0;
    processSince = world.now();
    troubled();
    SimNode started = new SimNode(world, this);
    node = Optional.of(started);
    world.lifecycle().showsMembership(this, started);
    started.tell(new NodeEvent.TimePassed());
    rejoin.poll();
    followMembership();
  }

  /** Starts the agent if the node is an unlocked member; otherwise makes the agent leave. */
  public void followMembership() {
    boolean member =
        !dataDirectory.isLocked()
            && dataDirectory.identity().filter(self -> self.stage().isMember()).isPresent();
    if (member && agent.isEmpty() && up) {
      troubled();
      readDisk();
      agent = Optional.of(new SimAgent(world, this));
      agent.get().start();
    } else if (!member) {
      agent.ifPresent(SimAgent::leave);
    }
  }

  private void readDisk() {
    if (world.faults().threatens(Fault.FILE_DAMAGED)) {
      disk.damageOne(world.engineDice())
          .ifPresent(task -> {
            world.faults().happened(Fault.FILE_DAMAGED);
            world.trace().line(name, "cannot read task " + task.value().substring(0, 8));
          });
    }
  }

  public void startManager(SimLog of) {
    log = of;
    SimManager begun = new SimManager(world, this);
    manager = Optional.of(begun);
    begun.start();
    log.hostBack(this);
  }

  private void endProcess() {
    node = Optional.empty();
    starting = false;
    manager = Optional.empty();
    agent = Optional.empty();
  }

  @Override
  public String toString() {
    return name;
  }

  /** The addresses of its engine's standalone containers, which outlast every restart. */
  public List<MemberRow.Address> standaloneAddresses() {
    return standaloneAddresses;
  }
}
