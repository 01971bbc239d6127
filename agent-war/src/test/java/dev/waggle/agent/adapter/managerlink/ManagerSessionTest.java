package dev.waggle.agent.adapter.managerlink;

import static dev.waggle.agent.core.TestTasks.assigned;
import static dev.waggle.agent.core.TestTasks.fence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.task.TaskState;
import dev.waggle.node.Packing;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SecretValue;
import dev.waggle.protocol.StopNotice;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.testing.Background;
import dev.waggle.testing.NetworkFixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ManagerSessionTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);

  private final List<AutoCloseable> toClose = new CopyOnWriteArrayList<>();
  private final Recorded events = new Recorded();

  @AfterEach
  void close_all() throws Exception {
    for (AutoCloseable closeable : toClose) {
      closeable.close();
    }
  }

  private TestManager manager(char name) throws IOException {
    TestManager manager = new TestManager(name);
    toClose.add(manager);
    return manager;
  }

  private ManagerSession sessionWith(ManagerAddress... known) {
    return sessionOver(PlainManagers.dial(), known);
  }

  private ManagerSession sessionOver(ManagerClient managers, ManagerAddress... known) {
    events.known = List.of(known);
    ManagerSession session = new ManagerSession(managers, events, new SplittableRandom(1));
    toClose.add(0, session);
    session.start();
    return session;
  }

  private ManagerAddress nobody() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new ManagerAddress(TestTasks.NODE, "127.0.0.1:" + free.getLocalPort());
    }
  }

  private static void eventually(Runnable assertion) {
    await().atMost(BUDGET).untilAsserted(assertion::run);
  }

  @Test
  void a_session_is_opened_sends_heartbeats_and_hands_on_what_it_is_told() throws IOException {
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    AssignmentSet set =
        new AssignmentSet(
            fence(1, 2),
            1,
            List.of(assigned(1, TaskState.RUNNING)),
            List.of(),
            List.of(),
            Optional.empty());
    manager.send(new ManagerMessage.Complete(set));
    eventually(() -> assertThat(events.told).contains(new ManagerMessage.Complete(set)));
    eventually(() -> assertThat(manager.heartbeats).hasSizeGreaterThan(2));
    assertThat(manager.hellos.getFirst().processId()).isEqualTo("p1");
    assertThat(manager.heartbeats.getFirst()).isEqualTo(events.heartbeat());
  }

  @Test
  void what_a_packed_table_leaves_out_comes_from_the_offered_one_and_only_once() throws Exception {
    List<MemberRow> rows =
        IntStream.range(0, OfferedTable.MIN_ROWS)
            .mapToObj(
                i -> NetworkFixtures.standalone(i, new NetworkId("n".repeat(25)), "10.0.0." + i))
            .toList();
    NetworkTable offered =
        NetworkTable.EMPTY.apply(NetworkTable.EMPTY.withMembers(rows), List.of());
    NetworkTable wanted = offered.apply(NetworkTable.EMPTY, List.of(rows.get(7).id()));
    List<Integer> kept = TableDigest.of(wanted).sameBuckets(TableDigest.of(offered));
    NetworkTable rest = TableDigest.rowsIn(wanted, List.of(TableDigest.bucket(rows.get(7).id())));
    ManagerMessage partial =
        new ManagerMessage.Networks(fence(1, 2), true, rest, List.of(), kept, false);
    events.table = offered;
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    events.table = NetworkTable.EMPTY;

    manager.send(Packing.pack(EngineJson.log().toJsonBytes(partial, ManagerMessage.class)));
    manager.send(partial);

    eventually(() -> assertThat(events.opened).hasSize(2));
    assertThat(manager.hellos)
        .map(AgentMessage.Hello::table)
        .containsExactly(Optional.of(TableDigest.of(offered)), Optional.empty());
    assertThat(events.told)
        .filteredOn(ManagerMessage.Networks.class::isInstance)
        .containsExactly(new ManagerMessage.Networks(fence(1, 2), true, wanted, List.of()));
  }

  @Test
  void a_compact_table_refers_to_what_its_stream_has_brought_or_ends_the_session()
      throws Exception {
    ManagerMessage.Networks first =
        new ManagerMessage.Networks(fence(1, 2), true, NetworkFixtures.tableOfOneTask(), List.of());
    MemberRow task = first.put().members().getFirst();
    ManagerMessage.Networks serves =
        new ManagerMessage.Networks(
            fence(1, 3),
            false,
            NetworkTable.EMPTY.withMembers(
                List.of(task.withTrafficState(MemberRow.TrafficState.SERVING))),
            List.of());
    ManagerMessage gone =
        new ManagerMessage.Networks(fence(1, 4), false, NetworkTable.EMPTY, List.of(task.id()));
    List<NodeId> nodes = List.of(task.node());
    ManagerMessage patch =
        Packing.compact(serves, new TableBase(nodes, Map.of(task.id(), task))).orElseThrow();
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));

    manager.send(Packing.compact(first, new TableBase(nodes, Map.of())).orElseThrow());
    manager.send(patch);
    manager.send(gone);
    manager.send(patch);

    eventually(() -> assertThat(events.opened).hasSize(2));
    assertThat(events.ended).anyMatch(why -> why.contains("it changes unknown rows"));
    assertThat(events.told)
        .filteredOn(ManagerMessage.Networks.class::isInstance)
        .containsExactly(first, serves, gone);
  }

  @Test
  void a_heartbeat_that_is_interrupted_between_two_tries_is_followed_by_the_next()
      throws IOException {
    TestManager manager = manager('a');
    Guarded guarded = new Guarded();
    sessionOver(guarded, manager.address());
    eventually(() -> assertThat(manager.heartbeats).isNotEmpty());
    assertThat(guarded.interrupted).isTrue();
  }

  /** Delegates to the real client. Tests override single methods. */
  private static class Forwarding implements ManagerClient {
    private final ManagerClient real = PlainManagers.dial();

    @Override
    public SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted) {
      throw new AssertionError("no task starts here");
    }

    @Override
    public ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello) {
      return real.open(route, hello);
    }

    @Override
    public void assignments(Session session, Consumer<ManagerMessage> sink) {
      real.assignments(session, sink);
    }

    @Override
    public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
      real.heartbeat(session, heartbeat);
    }

    @Override
    public void report(Session session, AgentMessage.Statuses statuses) {
      real.report(session, statuses);
    }

    @Override
    public void extendTimeouts(Duration leeway) {
      real.extendTimeouts(leeway);
    }
  }

  /** Throws an undeclared checked exception at the first heartbeat, as an interceptor may. */
  private static final class Guarded extends Forwarding {
    private volatile boolean interrupted;

    @Override
    public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
      if (!interrupted) {
        interrupted = true;
        undeclared(new InterruptedException("sleep interrupted"));
      }
      super.heartbeat(session, heartbeat);
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void undeclared(Exception e) throws E {
      throw (E) e;
    }
  }

  @Test
  void an_error_ends_a_session_and_not_the_keeping_of_sessions() throws IOException {
    TestManager manager = manager('a');
    Broken broken = new Broken();
    ManagerSession session = sessionOver(broken, manager.address());
    eventually(() -> assertThat(manager.heartbeats).hasSizeGreaterThan(2));
    AtomicBoolean taken = new AtomicBoolean();
    eventually(() -> {
      session.report(new AgentMessage.Statuses(false, List.of()), taken::set);
      assertThat(taken).isTrue();
    });
    assertThat(broken.left).isEmpty();
    assertThat(events.ended).containsExactly("java.lang.NoClassDefFoundError: assignments");
  }

  /** Throws NoClassDefFoundError at the first call of each method. */
  private static final class Broken extends Forwarding {
    private final Set<String> left =
        new ConcurrentSkipListSet<>(Set.of("open", "assignments", "heartbeat", "report"));

    private void call(String name) {
      if (left.remove(name)) {
        throw new NoClassDefFoundError(name);
      }
    }

    @Override
    public ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello) {
      call("open");
      return super.open(route, hello);
    }

    @Override
    public void assignments(Session session, Consumer<ManagerMessage> sink) {
      call("assignments");
      super.assignments(session, sink);
    }

    @Override
    public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
      call("heartbeat");
      super.heartbeat(session, heartbeat);
    }

    @Override
    public void report(Session session, AgentMessage.Statuses statuses) {
      call("report");
      super.report(session, statuses);
    }
  }

  @Test
  void an_error_of_the_node_itself_ends_no_thread_either() throws IOException {
    events.faults.set(2);
    sessionWith(manager('a').address());
    eventually(() -> assertThat(events.opened).hasSize(1));
  }

  @Test
  void a_manager_that_does_not_lead_says_who_does() throws IOException {
    TestManager leader = manager('a');
    TestManager follower = manager('b');
    follower.redirectTo(leader.address());
    sessionWith(follower.address());
    eventually(() -> assertThat(leader.hellos).hasSize(1));
    assertThat(follower.hellos).isEmpty();
  }

  @Test
  void a_leader_that_cannot_be_reached_is_reached_through_the_follower() throws IOException {
    TestManager follower = manager('b');
    follower.redirectTo(nobody());
    sessionWith(follower.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    eventually(() -> assertThat(follower.relayed).anyMatch(path -> path.endsWith("/assignments")));
    eventually(() -> assertThat(follower.relayed).anyMatch(path -> path.endsWith("/heartbeat")));
  }

  @Test
  void when_a_manager_is_gone_another_one_is_asked() throws IOException {
    TestManager first = manager('a');
    sessionWith(first.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    TestManager second = manager('b');
    events.known = List.of(first.address(), second.address());
    first.close();
    eventually(() -> assertThat(second.hellos).hasSize(1));
    assertThat(events.ended).hasSize(1);
  }

  @Test
  void a_stream_that_falls_silent_is_given_up() throws IOException {
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    manager.fallSilent(true);
    eventually(() -> assertThat(events.ended).anyMatch(why -> why.contains("no message for")));
    manager.fallSilent(false);
    eventually(() -> assertThat(events.opened).hasSizeGreaterThan(1));
  }

  @Test
  void a_stream_may_be_silent_for_longer_once_the_swarm_has_grown() throws IOException {
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(manager.heartbeats).isNotEmpty());
    events.table = tableOf(400);
    int heartbeats = manager.heartbeats.size();
    eventually(() -> assertThat(manager.heartbeats).hasSizeGreaterThan(heartbeats + 10));
    manager.fallSilent(true);

    eventually(() -> assertThat(events.ended).anyMatch(why -> why.contains("no message for 5 s")));
  }

  @Test
  void a_heartbeat_of_a_large_swarm_waits_for_a_late_answer() throws IOException {
    AtomicInteger answered = new AtomicInteger();
    events.table = tableOf(2_000);
    TestManager manager = manager('a');
    manager.answerHeartbeatsAfter(SessionStepper.HEARTBEAT_TIMEOUT.plusMillis(500));
    sessionOver(
        new Forwarding() {
          @Override
          public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
            super.heartbeat(session, heartbeat);
            answered.incrementAndGet();
          }
        },
        manager.address());

    eventually(() -> assertThat(answered).hasPositiveValue());
  }

  @Test
  void a_node_without_a_table_learns_the_size_of_the_swarm_from_its_session() throws IOException {
    List<Duration> allowed = new CopyOnWriteArrayList<>();
    sessionOver(
        new Forwarding() {
          @Override
          public ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello) {
            ManagerMessage.SessionStarted said = super.open(route, hello);
            return new ManagerMessage.SessionStarted(
                said.format(),
                said.sessionId(),
                said.heartbeatPeriod(),
                said.managers(),
                Optional.of(1_000),
                false);
          }

          @Override
          public void extendTimeouts(Duration leeway) {
            allowed.add(leeway);
          }
        },
        manager('a').address());

    eventually(() -> assertThat(allowed).startsWith(Duration.ZERO, Duration.ofSeconds(5)));
  }

  private static NetworkTable tableOf(int nodes) {
    return NetworkTable.EMPTY.withNodes(
        IntStream.rangeClosed(1, nodes)
            .mapToObj(number ->
                new NodeRow(
                    new NodeId("%025d".formatted(number)),
                    "host" + number,
                    number,
                    "10.0.0.1",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    List.of(),
                    false,
                    List.of()))
            .toList());
  }

  @Test
  void a_manager_that_fell_silent_is_not_the_first_to_be_asked_again() throws IOException {
    TestManager silent = manager('a');
    sessionWith(silent.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    TestManager other = manager('b');
    events.known = List.of(silent.address(), other.address());
    silent.fallSilent(true);
    eventually(() -> assertThat(other.hellos).hasSize(1));
    assertThat(silent.hellos).hasSize(1);
  }

  @Test
  void a_session_that_the_manager_does_not_know_any_more_is_opened_anew() throws IOException {
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    manager.endSession();
    eventually(() -> assertThat(manager.hellos).hasSize(2));
  }

  @Test
  void a_report_is_acknowledged_only_by_its_answer() throws IOException {
    TestManager manager = manager('a');
    ManagerSession session = sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    manager.refuseReports(true);
    AtomicBoolean answered = new AtomicBoolean();
    AtomicBoolean taken = new AtomicBoolean();
    AgentMessage.Statuses statuses = new AgentMessage.Statuses(true, List.of());
    session.report(
        statuses,
        ok -> {
          taken.set(ok);
          answered.set(true);
        });
    await().atMost(BUDGET).untilTrue(answered);
    assertThat(taken).isFalse();
    manager.refuseReports(false);
    session.report(statuses, taken::set);
    await().atMost(BUDGET).untilTrue(taken);
    assertThat(manager.reports).containsExactly(statuses);
  }

  /** A leader that stops before it responds may not have stored the stop notice. */
  @Test
  void a_stop_notice_is_told_until_a_leader_has_written_it() throws Exception {
    TestManager first = manager('a');
    TestManager next = manager('b');
    first.refuseReports(true);
    ManagerSession session = sessionWith(first.address(), next.address());
    next.redirectTo(first.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    CompletableFuture<Boolean> known =
        Background.supply(() -> session.sendStopNotice(StopNotice.STOPPING, BUDGET));
    Thread.sleep(200);
    assertThat(known).isNotDone();

    next.redirectTo(next.address());
    first.close();
    assertThat(known.get(BUDGET.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(next.reports)
        .extracting(AgentMessage.Statuses::stopNotice)
        .containsExactly(Optional.of(StopNotice.STOPPING));
  }

  /** A request to a machine that lost power hangs until it times out. */
  @Test
  void a_stop_notice_without_an_answer_is_told_to_the_next_leader() throws Exception {
    TestManager first = manager('a');
    TestManager next = manager('b');
    Unanswered managers = new Unanswered(first.address());
    ManagerSession session = sessionOver(managers, first.address(), next.address());
    next.redirectTo(first.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    CompletableFuture<Boolean> known =
        Background.supply(() -> session.sendStopNotice(StopNotice.STOPPING, BUDGET));
    await().atMost(BUDGET).until(() -> managers.asked);

    next.redirectTo(next.address());
    first.close();
    assertThat(known.get(BUDGET.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(next.reports).hasSize(1);
  }

  /** One manager takes reports and never answers. */
  private static final class Unanswered extends Forwarding {
    private final ManagerAddress dead;
    private volatile boolean asked;

    Unanswered(ManagerAddress dead) {
      this.dead = dead;
    }

    @Override
    public void report(Session session, AgentMessage.Statuses statuses) {
      if (!session.route().manager().equals(dead)) {
        super.report(session, statuses);
        return;
      }
      asked = true;
      try {
        Thread.sleep(2 * BUDGET.toMillis());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // the test is over
      }
      throw new ManagerFailure.Unreachable("no answer", null);
    }
  }

  @Test
  void a_stop_notice_that_nobody_hears_is_not_waited_for_longer_than_said() throws IOException {
    ManagerSession session = sessionWith(nobody());
    assertThat(session.sendStopNotice(StopNotice.STOPPING, Duration.ofMillis(100))).isFalse();
  }

  @Test
  void a_manager_of_a_later_epoch_is_told_to_the_node_and_others_are_asked_on() throws IOException {
    TestManager later = manager('a');
    later.answerFromLaterEpoch(2);
    TestManager own = manager('b');
    sessionWith(later.address(), own.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    own.answerFromLaterEpoch(2);
    own.endSession();
    eventually(() -> assertThat(events.refusals).hasValueGreaterThan(1));
    assertThat(events.opened).hasSize(1);
  }

  @Test
  void a_node_that_was_removed_opens_no_session_any_more() throws IOException {
    TestManager manager = manager('a');
    sessionWith(manager.address());
    eventually(() -> assertThat(events.opened).hasSize(1));
    manager.send(new ManagerMessage.NodeRemoved(fence(1, 1)));
    await().atMost(BUDGET).untilTrue(events.removed);
    assertThat(manager.hellos).hasSize(1);
  }

  private static final class Recorded implements SessionEvents {
    private volatile List<ManagerAddress> known = List.of();
    private final List<Session> opened = new CopyOnWriteArrayList<>();
    private final List<ManagerMessage> told = new CopyOnWriteArrayList<>();
    private final List<String> ended = new CopyOnWriteArrayList<>();
    private final AtomicBoolean removed = new AtomicBoolean();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger faults = new AtomicInteger();
    private volatile NetworkTable table = NetworkTable.EMPTY;

    @Override
    public NetworkTable networkTable() {
      return table;
    }

    @Override
    public Optional<AgentMessage.Hello> hello() {
      if (faults.getAndDecrement() > 0) {
        throw new NoClassDefFoundError("zip file closed");
      }
      return Optional.of(
          new AgentMessage.Hello(
              AgentMessage.FORMAT,
              TestTasks.NODE,
              "p1",
              Optional.of("boot"),
              Optional.of("10.0.0.1:1"),
              NodeDescription.EMPTY));
    }

    @Override
    public AgentMessage.Heartbeat heartbeat() {
      return new AgentMessage.Heartbeat(
          7, Optional.of(fence(1, 2)), Optional.of("busy"), List.of());
    }

    @Override
    public List<ManagerAddress> knownManagers() {
      return known;
    }

    @Override
    public void onOpened(Session session, ManagerMessage.SessionStarted started) {
      opened.add(session);
    }

    @Override
    public void onMessage(Session session, ManagerMessage message) {
      told.add(message);
    }

    @Override
    public void onEnded(Session session, String why) {
      ended.add(why);
    }

    @Override
    public boolean isCurrent(Fence from) {
      return true;
    }

    @Override
    public void onKeyUnlisted() {}

    @Override
    public OptionalLong maxEpoch(ManagerAddress asked) {
      return OptionalLong.empty();
    }

    @Override
    public void refusedByLaterEpoch(long epoch, ManagerAddress by) {
      refusals.incrementAndGet();
    }

    @Override
    public void onRemoved() {
      removed.set(true);
    }
  }
}
