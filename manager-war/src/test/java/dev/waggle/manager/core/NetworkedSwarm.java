package dev.waggle.manager.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.agents.dispatch.UnreadHeartbeats;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.leader.Proposal;
import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.PullReport;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.compact.CompactReader;
import dev.waggle.protocol.compact.CompactWriter;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.testing.NetworkFixtures;
import dev.waggle.testing.NetworkInvariants;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A real leader whose entries commit at once, with fake agents that keep the tables they are sent.
 * Its first node, the manager, is {@code n1}. After each entry it asserts that no address, port or
 * VNI is allocated twice.
 */
public final class NetworkedSwarm {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final NodeId SELF = Clusters.nodeId("n1");

  private final TestContext context = new TestContext(1_000);
  private final SortedMap<String, PlayedAgent> agents = new TreeMap<>();
  private final ToLongFunction<Change> size;
  private final UnreadHeartbeats unread = new UnreadHeartbeats();
  private Leader leader;
  private long term;
  private long turnBytes;
  private long turnsTaken;
  private long againAtMillis;
  private int entriesLeft = Integer.MAX_VALUE;
  private long entryMillis;

  /** Called for each applied entry. */
  public Consumer<Applied> onApplied = _ -> {};

  /** A fake agent with a session and a network table. */
  public static final class PlayedAgent implements AgentDispatch.Stream {
    public final List<ManagerMessage.Networks> tableMessages = new ArrayList<>();
    public NetworkTable table = NetworkTable.EMPTY;

    /** Empty for an agent of an older version, which sends no network report. */
    public Optional<NetworkReport> report = Optional.empty();

    /** The address that it connects from, if that is not its name. */
    public Optional<String> source = Optional.empty();

    public boolean keepsTable = true;

    /** Whether it opens a session with the digest of its table. */
    public boolean offers;

    /** The sequence number of the last assignments received. */
    public long sequence = Long.MAX_VALUE;

    public boolean applies = true;
    public boolean runs = true;
    public boolean kernelAnswers = true;
    public boolean locked;
    public boolean refusesLeader;
    public Optional<Duration> timeout = Optional.empty();
    public int keepAlives;
    public Optional<String> notReady = Optional.empty();
    public Optional<String> remark = Optional.empty();

    /** The only epoch that it follows; empty if any. */
    public OptionalLong follows = OptionalLong.empty();

    public NodeFaults faults = NodeFaults.NONE;
    private Optional<SessionId> session = Optional.empty();
    private long applied;
    private long received;
    private List<PullReport> pulls = List.of();

    /** Called for each table message that the agent keeps. */
    public BiConsumer<ManagerMessage.Networks, TableBase> tap = (_, _) -> {};

    @Override
    public boolean offer(ManagerMessage message, TableBase base) {
      if (keepsTable && message instanceof ManagerMessage.Networks news) {
        tap.accept(news, base);
        CompactWriter.write(news, base)
            .ifPresent(compact ->
                assertThat(CompactReader.read(compact.table(), compact.random(), table))
                    .isEqualTo(news));
      }
      return offer(message);
    }

    @Override
    public boolean offer(ManagerMessage message) {
      keepAlives += message instanceof ManagerMessage.KeepAlive ? 1 : 0;
      if (message instanceof ManagerMessage.Pulls orders) {
        pulls =
            orders.orders().stream()
                .map(order -> new PullReport(order.id(), PullReport.State.PRESENT, ""))
                .toList();
      }
      if (message instanceof ManagerMessage.Networks news) {
        received = news.fence().index();
      }
      if (keepsTable && message instanceof ManagerMessage.Networks news) {
        tableMessages.add(news);
        table = news.appliedTo(table);
      }
      return true;
    }

    @Override
    public void close() {
      session = Optional.empty();
    }
  }

  public NetworkedSwarm() {
    this(NewCluster.Addresses.DEFAULT, 1);
  }

  /** Creates a swarm. A large {@code bytesOfChange} makes the leader split transactions. */
  public NetworkedSwarm(NewCluster.Addresses addresses, long bytesOfChange) {
    size = _ -> bytesOfChange;
    leader = leaderOf(ClusterState.empty());
    done(
        ClusterCommands.create(
            new NewCluster(
                new ClusterId(Clusters.id("swarm")),
                Optional.empty(),
                addresses,
                new NewCluster.Authority("", "", TlsInfo.EMPTY, new JoinTokens("", "")),
                newNode("n1", Role.MANAGER))));
  }

  private static NewNode newNode(String name, Role role) {
    return new NewNode(
        Clusters.nodeId(name),
        role,
        Availability.ACTIVE,
        "",
        NodeDescription.EMPTY,
        name + ":1",
        Optional.of(name + ":2").filter(_ -> role == Role.MANAGER));
  }

  private Leader leaderOf(ClusterState state) {
    Leader next = Leader.of(SELF, ControlLimits.DEFAULT, size);
    next.onRestored(StateReducer.skip(state, state.appliedIndex() + 1, ++term));
    next.onElected(term, context.clusterMillis());
    return next;
  }

  /** Starts a new leader from a snapshot. Agents reconnect with their next heartbeat. */
  public void newLeader() {
    leader.closeStreams();
    entriesLeft = Integer.MAX_VALUE;
    leader = leaderOf(ClusterState.of(state().snapshot()));
    settle();
  }

  /** All managers are lost, and n1 is restored from this state; its agents still run. */
  public void restore(ClusterState backup) {
    leader.closeStreams();
    context.advanceTo(Math.max(context.clusterMillis(), backup.clusterMillis()));
    RestoredState restored = new RestoredState(backup, context.wallClock());
    long epoch = restored.epoch(List.of(), context.wallClock());
    leader = leaderOf(restored.withManager(newNode("n1", Role.MANAGER), epoch, Set.of(), context));
    settle();
  }

  /** Nothing commits after this many entries, until there is a new leader. */
  public void losesMajorityAfter(int entries) {
    entriesLeft = entries;
  }

  /** Sets how long each further entry takes to commit. */
  public void entriesTake(long millis) {
    entryMillis = millis;
  }

  public ClusterState state() {
    return leader.state();
  }

  /** Joins nodes such as {@code n2}, each on a machine of its own. */
  public NetworkedSwarm with(String... names) {
    Stream.of(names)
        .forEach(name -> join(name, Role.WORKER, Optional.of(NetworkFixtures.report(name))));
    return this;
  }

  /** As {@link #with}, for hundreds of nodes, whose agents keep no table. */
  public void joinAtOnce(List<String> names) {
    write(draft ->
        names.forEach(name ->
            ClusterCommands.admit(newNode(name, Role.WORKER)).decide(draft, context).orThrow()));
    for (String name : names) {
      agent(name).report = Optional.of(NetworkFixtures.report(name));
      agent(name).keepsTable = false;
    }
    sendHeartbeats();
  }

  public void join(String name, Role role, Optional<NetworkReport> report) {
    submit(ClusterCommands.admit(newNode(name, role)));
    agent(name).report = report;
    sendHeartbeats();
  }

  public PlayedAgent agent(String name) {
    return agents.computeIfAbsent(name, _ -> new PlayedAgent());
  }

  public void reports(String name, UnaryOperator<NetworkReport> change) {
    agent(name).report = agent(name).report.map(change);
    sendHeartbeats();
  }

  /** Each agent that runs sends a heartbeat, in a new session if need be. */
  public void sendHeartbeats() {
    agents.forEach(this::heartbeat);
    settle();
  }

  private void heartbeat(String name, PlayedAgent agent) {
    if (agent.runs) {
      if (agent.session.isEmpty()) {
        open(name, agent);
      }
      agent.applied = agent.applies ? agent.received : agent.applied;
      Heartbeat heartbeat =
          new Heartbeat(
                  agent.sequence,
                  Optional.empty(),
                  agent.notReady,
                  List.of(),
                  agent.remark,
                  agent.report.map(report -> report.withApplied(agent.applied)))
              .withFaults(agent.faults)
              .withPulls(agent.pulls)
              .withTimeout(agent.timeout);
      agent.session.ifPresent(
          id -> unread.add(Clusters.nodeId(name), id, heartbeat, context.clusterMillis()));
    }
  }

  private void open(String name, PlayedAgent agent) {
    NodeId id = Clusters.nodeId(name);
    Hello hello =
        new Hello(
            1,
            id,
            name,
            Optional.empty(),
            Optional.of(name + ":3"),
            NodeDescription.EMPTY.withHostname(Optional.of(name)));
    leader.open(
        hello
            .withEpoch(agent.follows)
            .withTable(Optional.of(agent.table).filter(_ -> agent.offers).map(TableDigest::of)),
        agent.source.orElse(name),
        verdict -> {
          if (verdict instanceof Verdict.Accepted<ManagerMessage> accepted
              && accepted.result() instanceof ManagerMessage.SessionStarted started) {
            agent.session = Optional.of(started.sessionId());
          }
        },
        context.clusterMillis());
    settle();
    agent.session.ifPresent(session -> leader.stream(id, session, agent, _ -> {}));
  }

  /** Advances time without heartbeats. The leader runs only at its own deadlines. */
  public void passQuietly(long millis) {
    long end = context.clusterMillis() + millis;
    while (againAtMillis <= end) {
      context.advanceTo(Math.max(againAtMillis, context.clusterMillis() + 1));
      settle();
    }
    context.advanceTo(Math.max(end, context.clusterMillis()));
  }

  /** As {@link #passQuietly}, but each second ends with heartbeats that cause no turn. */
  public void passWithPings(int seconds) {
    for (int i = 0; i < seconds; i++) {
      passQuietly(1_000);
      agents.forEach(this::heartbeat);
    }
  }

  public long turns() {
    return turnsTaken;
  }

  public Map<NodeId, LiveStatus> liveStatuses() {
    return leader.liveStatuses();
  }

  /** One heartbeat of one agent, and the turn that follows it. */
  public void sendHeartbeat(String name) {
    heartbeat(name, agent(name));
    settle();
  }

  public void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      context.advanceTo(context.clusterMillis() + 1_000);
      sendHeartbeats();
    }
  }

  /** The nodes that run bring their tasks to the desired states, until no more follow. */
  public void work() {
    long index;
    do {
      index = state().appliedIndex();
      agents.forEach((name, agent) -> {
        if (!agent.pulls.isEmpty()) {
          sendHeartbeat(name);
        }
      });
      agents.forEach((name, agent) ->
          state().tasksOn(Clusters.nodeId(name)).stream()
              .filter(task ->
                  agent.runs
                      && !task.state().isBefore(TaskState.ASSIGNED)
                      && !task.state().isTerminal())
              .filter(task -> task.state().isBefore(task.desiredState()))
              .forEach(task ->
                  observes(
                      task,
                      task.desiredState().isTerminal()
                          ? TaskState.SHUTDOWN
                          : task.desiredState())));
    } while (index != state().appliedIndex());
  }

  public void observes(Task task, TaskState seen) {
    NodeId node = task.nodeId().orElseThrow();
    Statuses statuses =
        new Statuses(
            false,
            List.of(
                new TaskStatusUpdate(task.id(), TaskStatus.of(context.wallClock(), seen, "seen"))));
    agent(state().nodes().get(node).orElseThrow().hostname())
        .session
        .ifPresent(
            session -> leader.report(node, session, statuses, _ -> {}, context.clusterMillis()));
    settle();
  }

  /** Sends a status report in the node's session and returns the verdict. */
  public Verdict<Integer> reportStatuses(String name, List<TaskStatusUpdate> updates) {
    List<Verdict<Integer>> answers = new ArrayList<>();
    leader.report(
        Clusters.nodeId(name),
        agent(name).session.orElseThrow(),
        new Statuses(false, updates),
        answers::add,
        context.clusterMillis());
    settle();
    return answers.getFirst();
  }

  /** Submits a no-op command against the node's write budget and returns the verdict. */
  public Verdict<Integer> submitNoOp(String name, WriteBudget.Cost cost) {
    List<Verdict<Integer>> answers = new ArrayList<>();
    leader.<Integer>submitFor(
        Clusters.nodeId(name),
        cost,
        (_, _) -> Verdict.accepted(0),
        answers::add,
        context.clusterMillis());
    settle();
    return answers.getFirst();
  }

  /** Submits a command and returns its verdict; empty if the leader has lost its majority. */
  public <R> Optional<Verdict<R>> submit(Command<R> command) {
    List<Verdict<R>> answers = new ArrayList<>();
    leader.submit(command, Optional.empty(), answers::add, context.clusterMillis());
    settle();
    return answers.stream().findFirst();
  }

  public <R> R done(Command<R> command) {
    return submit(command).orElseThrow().orThrow();
  }

  /** Runs all commands in one round. */
  public void doneAll(List<Command<ServiceId>> commands) {
    write(draft -> commands.forEach(command -> command.decide(draft, context).orThrow()));
  }

  /** Returns the bytes that the leader allocates. Unlike time, they do not depend on load. */
  public long costOf(Runnable work) {
    long before = turnBytes;
    work.run();
    return turnBytes - before;
  }

  /** Changes the state directly, without a command, as another version might have. */
  public void write(Consumer<Draft> change) {
    done((draft, _) -> {
      change.accept(draft);
      return Verdict.accepted("");
    });
  }

  private void settle() {
    for (int turns = 0; turns < 1_000; turns++) {
      turnsTaken++;
      leader.heartbeats(unread.drain(), context.clusterMillis(), context.clusterMillis());
      List<Proposal> proposed = new ArrayList<>();
      long before = THREADS.getCurrentThreadAllocatedBytes();
      Leader.Turn turn = leader.turn(context, proposed::add);
      List<ProbeRequest> probes = turn.probes();
      againAtMillis = turn.nextTurnMillis();
      turnBytes += THREADS.getCurrentThreadAllocatedBytes() - before;
      for (ProbeRequest probe : probes) {
        PlayedAgent agent = agent(probe.address().replace(":3", ""));
        ProbeResult found =
            new ProbeResult(probe.node(), SELF, agent.kernelAnswers, context.clusterMillis());
        found = agent.refusesLeader ? found.withLeaderExpired() : found;
        leader.onProbeResult(agent.locked ? found.withLocked("") : found);
      }
      if (!proposed.isEmpty() && entriesLeft-- > 0) {
        commit(proposed.getFirst());
      } else if (probes.isEmpty() && turn.nextTurnMillis() > 0) {
        return;
      }
    }
    throw new AssertionError("the deciders do not come to rest");
  }

  private void commit(Proposal proposal) {
    context.advanceTo(context.clusterMillis() + entryMillis);
    Applied entry =
        StateReducer.apply(state(), state().appliedIndex() + 1, term, proposal.transaction());
    onApplied.accept(entry);
    leader.onApplied(entry);
    leader.onProposalDone(proposal.number(), new Outcome.Committed(state().appliedIndex()));
    assertThat(NetworkInvariants.doubles(state().objects())).isEmpty();
  }

  public NetworkId create(NetworkSpec spec) {
    return done(NetworkCommands.create(spec));
  }

  public ServiceId create(ServiceSpec spec) {
    return done(ServiceCommands.create(spec, Optional.empty()));
  }

  /** Returns the command that updates the service of the same name to this spec. */
  public Command<ServiceId> updateTo(ServiceSpec spec) {
    return ServiceCommands.update(
        spec.nameOrEmpty(),
        new ServiceUpdate(
            service(spec.nameOrEmpty()).version().index(), spec, Optional.empty(), AuthFrom.SPEC));
  }

  public void removeNetwork(String name) {
    done(NetworkCommands.remove(network(name).id().value()));
  }

  public Network network(String name) {
    return References.network(state(), name).orThrow();
  }

  public Service service(String name) {
    return state().serviceNamed(name).orElseThrow();
  }

  /** Returns the service's tasks, oldest first. */
  public List<Task> tasks(String service) {
    return state().tasksOf(service(service).id());
  }

  /** The message of the node's status. */
  public String remark(String node) {
    return Optional.ofNullable(leader.liveStatuses().get(Clusters.nodeId(node)))
        .map(LiveStatus::message)
        .orElse("");
  }
}
