package dev.waggle.agent.app;

import static dev.waggle.agent.core.TestTasks.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.node.AssignedRole;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.node.RestoreFiles;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RestoredManager;
import dev.waggle.protocol.SecretValue;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a session's events reach the loop only while it is the node's current session. */
class SwarmLinkTest {
  private static final TaskStatus STATUS =
      TaskStatus.of(TestTasks.THEN, TaskState.PREPARING, "preparing");
  private static final ManagerAddress MANAGER = new ManagerAddress(NODE, "127.0.0.1:1");

  @TempDir Path data;

  private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
  private final List<String> told = new ArrayList<>();

  private volatile long skippedMillis;

  private final SwarmLink.Listener listener =
      new SwarmLink.Listener() {
        @Override
        public void sessionOpened() {
          told.add("opened");
        }

        @Override
        public void onMessage(ManagerMessage message) {
          told.add(message.getClass().getSimpleName());
        }

        @Override
        public void onRemoved() {
          told.add("removed");
        }

        @Override
        public void refusedByLaterEpoch(long epoch, ManagerAddress by) {
          told.add("later life");
        }

        @Override
        public void onAcknowledged(List<TaskStatusUpdate> statuses) {
          told.add("acknowledged");
        }

        @Override
        public long nowMillis() {
          return TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + skippedMillis;
        }
      };

  private Optional<SwarmLink> link = Optional.empty();

  @AfterEach
  void close() {
    link.ifPresent(SwarmLink::close);
  }

  private SwarmLink following(ManagerClient managers) {
    SwarmLink fresh =
        new SwarmLink(new LocalTaskStore(data), loop::add, listener, new SplittableRandom(1));
    link = Optional.of(fresh);
    fresh.publish(
        Optional.of(
            new Hello(1, NODE, "p", Optional.empty(), Optional.empty(), NodeDescription.EMPTY)),
        new Heartbeat(0, Optional.empty(), Optional.empty(), List.of()));
    fresh.connect(member(), managers);
    return fresh;
  }

  private static Membership.Member member() {
    return new Membership.Member(
        TestTasks.worker(MANAGER), Optional.of(new NodeCredentials("cert", "key", "ca")));
  }

  /** Returns the session's next event without delivering it. */
  private Runnable onItsWay() throws InterruptedException {
    return Optional.ofNullable(loop.poll(60, TimeUnit.SECONDS)).orElseThrow();
  }

  @Test
  void a_session_tells_its_role_and_the_managers() throws InterruptedException {
    SwarmLink following = following(new OneSession());

    onItsWay().run();
    onItsWay().run();

    assertThat(following.hasSession()).isTrue();
    assertThat(told).containsExactly("opened");
    assertThat(AssignedRole.read(data, Optional.empty()).map(AssignedRole.Read::role))
        .contains(Role.MANAGER);
    assertThat(AssignedRole.read(data, Optional.empty()).flatMap(AssignedRole.Read::trust))
        .contains("mark");
  }

  @Test
  void an_unhurried_table_is_not_confirmed_at_once_but_before_a_long_period_is_over()
      throws InterruptedException {
    BlockingQueue<Long> heartbeats = new LinkedBlockingQueue<>();
    SwarmLink following =
        following(
            new OneSession() {
              @Override
              public ManagerMessage.SessionStarted open(LeaderRoute route, Hello hello) {
                return new ManagerMessage.SessionStarted(
                    1,
                    new SessionId("s".repeat(25)),
                    Duration.ofHours(1),
                    List.of(MANAGER),
                    Optional.empty(),
                    false);
              }

              @Override
              public void assignments(Session session, Consumer<ManagerMessage> sink) {
                Fence fence = new Fence(TestTasks.SWARM, 1, 1, 9);
                sink.accept(
                    new ManagerMessage.Networks(
                        fence, true, NetworkTable.EMPTY, List.of(), List.of(), true));
                super.assignments(session, sink);
              }

              @Override
              public void heartbeat(Session session, Heartbeat heartbeat) {
                heartbeats.add(System.nanoTime());
              }
            });
    onItsWay().run();
    onItsWay().run();
    heartbeats.take();
    Consumer<NetworkReport> reports =
        report ->
            following.publish(
                following.hello(),
                new Heartbeat(
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.of(report)));

    reports.accept(NetworkFixtures.report("n1"));
    Long hurried = heartbeats.poll(60, TimeUnit.SECONDS);
    assertThat(hurried).isNotNull();
    reports.accept(NetworkFixtures.report("n1").withApplied(9));
    assertThat(heartbeats.poll(60, TimeUnit.SECONDS))
        .isGreaterThan(hurried + TimeUnit.MILLISECONDS.toNanos(500));
  }

  @Test
  void the_nodes_own_manager_is_reached_on_this_machine_whatever_others_are_told() {
    OneSession managers = new OneSession();
    ManagerAddress told = new ManagerAddress(NODE, "203.0.113.5:2377");
    SwarmLink following = following(managers);

    following.connect(
        new Membership.Member(
            TestTasks.worker(told).withRaftMember(new RaftMembership(NODE + ".1", List.of())),
            Optional.of(new NodeCredentials("cert", "key", "ca"))),
        managers);

    assertThat(following.knownManagers()).contains(MANAGER).doesNotContain(told);
  }

  @Test
  void a_restored_manager_is_tried_from_its_call_until_its_epoch_is_followed() throws IOException {
    ManagerAddress restored = new ManagerAddress(new NodeId("r".repeat(25)), "127.0.0.1:2");
    SwarmLink following = following(new OneSession());
    following.setHighestFence(Optional.of(new Fence(TestTasks.SWARM, 1, 1, 1)));
    RestoreFiles.write(data, new RestoredManager(RestoredManager.FORMAT, NODE, 9, restored, false));
    assertThat(following.knownManagers()).containsExactly(MANAGER, restored);

    following.setHighestFence(Optional.of(new Fence(TestTasks.SWARM, 9, 1, 1)));
    assertThat(following.knownManagers()).containsExactly(MANAGER);
  }

  @Test
  void a_restored_manager_cannot_reach_the_containers_of_a_node_that_follows_another()
      throws Exception {
    ManagerAddress restored = new ManagerAddress(new NodeId("r".repeat(25)), "127.0.0.1:2");
    RestoreFiles.write(data, new RestoredManager(RestoredManager.FORMAT, NODE, 9, restored, false));
    List<ManagerAddress> callers = new ArrayList<>();
    following(
        new OneSession() {
          @Override
          public void acceptCallsFrom(List<ManagerAddress> managers) {
            callers.addAll(managers);
          }
        });
    onItsWay().run();

    assertThat(callers).contains(MANAGER).doesNotContain(restored);
  }

  @Test
  void after_a_restart_the_managers_of_an_earlier_epoch_are_not_tried() {
    ManagerAddress restored = new ManagerAddress(new NodeId("r".repeat(25)), "127.0.0.1:2");
    LocalTaskStore store = new LocalTaskStore(data);
    store.putManagers(List.of(restored));
    store.putFence(Optional.of(new Fence(TestTasks.SWARM, 9, 1, 1)));

    assertThat(following(new OneSession()).knownManagers()).containsExactly(restored);
  }

  @Test
  void a_report_begins_when_one_status_is_due_and_carries_all() throws InterruptedException {
    OneSession managers = new OneSession();
    SwarmLink following = following(managers);
    onItsWay().run();
    onItsWay().run();
    NodeTasks tasks = new NodeTasks(Optional.empty(), List.of());
    following.report(tasks);
    assertThat(managers.nextReport().full()).isTrue();
    onItsWay().run();
    assertThat(following.nextReportMillis(tasks)).isEmpty();

    long later = listener.nowMillis() + 3_600_000;
    tasks.outbox().put(TestTasks.id(1), STATUS, later);
    tasks.outbox().put(TestTasks.id(2), STATUS, later + 1);
    assertThat(following.nextReportMillis(tasks)).hasValue(later);
    following.report(tasks);
    assertThat(managers.reports).isEmpty();

    tasks.outbox().advanceDeadline(TestTasks.id(2), listener.nowMillis());
    following.report(tasks);
    assertThat(managers.nextReport().updates())
        .extracting(TaskStatusUpdate::taskId)
        .containsExactly(TestTasks.id(1), TestTasks.id(2));
  }

  /** This happens when the leader's machine is powered off. */
  @Test
  void a_report_without_an_answer_holds_up_none_of_the_next_session() throws InterruptedException {
    OneSession managers = new Forgetful();
    SwarmLink following = following(managers);
    awaitSession(following);
    NodeTasks tasks = new NodeTasks(Optional.empty(), List.of());
    following.report(tasks);
    managers.nextReport();

    following.resync();
    awaitSession(following);
    following.report(tasks);

    assertThat(managers.nextReport().full()).isTrue();
  }

  private void awaitSession(SwarmLink following) throws InterruptedException {
    while (!following.hasSession()) {
      onItsWay().run();
    }
  }

  @Test
  void managers_that_cannot_be_read_keep_no_session_from_beginning()
      throws InterruptedException, IOException {
    Files.createDirectories(data.resolve("agent/managers.json"));

    SwarmLink following = following(new OneSession());
    onItsWay().run();

    assertThat(following.hasSession()).isTrue();
  }

  /** Else a node that restarts after the managers were replaced would find none of them. */
  @Test
  void what_a_full_disk_did_not_take_is_saved_when_it_has_room() throws Exception {
    Path agent = Files.createFile(data.resolve("agent"));
    SwarmLink following = following(new OneSession());
    onItsWay().run();
    onItsWay().run();

    Files.delete(agent);
    LocalTaskStore store = new LocalTaskStore(data);
    NodeTasks tasks = new NodeTasks(Optional.empty(), List.of());

    await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .untilAsserted(() -> {
          following.report(tasks);
          assertThat(store.managers()).hasSize(2);
        });
    assertThat(AssignedRole.read(data, Optional.empty()).flatMap(AssignedRole.Read::trust))
        .contains("mark");
  }

  @Test
  void what_was_on_its_way_when_the_node_left_is_no_word_of_its_next_swarm()
      throws InterruptedException {
    SwarmLink following = following(new OneSession());
    Runnable opened = onItsWay();
    Runnable role = onItsWay();

    following.leave();
    opened.run();
    role.run();

    assertThat(following.hasSession()).isFalse();
    assertThat(told).isEmpty();
    assertThat(AssignedRole.read(data, Optional.empty())).isEmpty();
    assertThat(new LocalTaskStore(data).managers()).isEmpty();
  }

  @Test
  void a_removal_told_by_the_swarm_that_was_left_takes_nobody_out_of_the_next()
      throws InterruptedException {
    SwarmLink following = following(new Removing());
    Runnable removed = onItsWay();

    following.leave();
    following.connect(member(), new OneSession());
    removed.run();

    assertThat(told).isEmpty();
  }

  @Test
  void a_refused_restore_cannot_remove_the_node() throws IOException {
    SwarmLink following = following(new OneSession());
    Fence restored = new Fence(TestTasks.SWARM, 9, 1, 1);
    assertThat(following.isCurrent(restored)).isTrue();

    RestoreFiles.write(
        data,
        RefusedRestores.none(NODE)
            .with(
                new RefusedRestores.Refusal(9, MANAGER.addr(), TestTasks.THEN, Optional.empty())));

    assertThat(following.isCurrent(restored)).isFalse();
  }

  @Test
  void a_rejected_session_leaves_the_managers_that_were_known() throws InterruptedException {
    SwarmLink following = following(new OneSession());
    onItsWay().run();
    assertThat(following.knownManagers()).hasSize(2);

    following.reject();

    assertThat(following.hasSession()).isFalse();
    assertThat(following.knownManagers()).containsExactly(MANAGER);
  }

  private static UsageReport sampleOf(int tasks) {
    Map<TaskId, Use> all = new TreeMap<>();
    for (int i = 0; i < tasks; i++) {
      all.put(TestTasks.id(i), Use.of(Long.MAX_VALUE, Long.MAX_VALUE));
    }
    return new UsageReport(Use.of(0, 1), Optional.empty(), all);
  }

  private SwarmLink withoutSession() {
    return new SwarmLink(new LocalTaskStore(data), loop::add, listener, new SplittableRandom(1));
  }

  @Test
  void a_sample_is_sent_once_and_before_a_long_period_is_over() throws InterruptedException {
    BlockingQueue<Optional<UsageReport>> sent = new LinkedBlockingQueue<>();
    SwarmLink following =
        following(
            new OneSession() {
              @Override
              public ManagerMessage.SessionStarted open(LeaderRoute route, Hello hello) {
                return new ManagerMessage.SessionStarted(
                    1,
                    new SessionId("s".repeat(25)),
                    Duration.ofHours(1),
                    List.of(MANAGER),
                    Optional.empty(),
                    false);
              }

              @Override
              public void heartbeat(Session session, Heartbeat heartbeat) {
                sent.add(heartbeat.usage());
              }
            });
    assertThat(sent.take()).isEmpty();

    following.sendUsage(sampleOf(1));

    assertThat(sent.poll(60, TimeUnit.SECONDS)).contains(sampleOf(1));
    assertThat(following.takeHeartbeat().usage()).isEmpty();
  }

  @Test
  void a_sample_that_has_waited_for_a_session_is_dropped() {
    SwarmLink apart = withoutSession();
    apart.sendUsage(sampleOf(1));
    skippedMillis = 6_000;
    assertThat(apart.takeHeartbeat().usage()).isEmpty();
  }

  @Test
  void the_largest_sample_fits_a_heartbeat_unless_that_is_crowded() {
    SwarmLink apart = withoutSession();
    UsageReport largest = sampleOf(UsageReport.MAX_TASKS);
    apart.sendUsage(largest);
    assertThat(sentSample(apart)).contains(largest);

    apart.publish(
        Optional.empty(),
        new Heartbeat(0, Optional.empty(), Optional.of("x".repeat(200_000)), List.of()));
    apart.sendUsage(largest);
    assertThat(sentSample(apart)).contains(sampleOf(0));
  }

  private static Optional<UsageReport> sentSample(SwarmLink link) {
    return HeartbeatCodec.parse(HeartbeatCodec.json(link.takeHeartbeat())).usage();
  }

  /** Opens a session, sends a role and never ends the session. */
  private static class OneSession implements ManagerClient {
    @Override
    public SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted) {
      throw new AssertionError("no task starts here");
    }

    @Override
    public ManagerMessage.SessionStarted open(LeaderRoute route, Hello hello) {
      return new ManagerMessage.SessionStarted(
          1,
          new SessionId("s".repeat(25)),
          Duration.ofSeconds(1),
          List.of(MANAGER, new ManagerAddress(NODE, "127.0.0.1:2")),
          Optional.empty(),
          false);
    }

    @Override
    public void assignments(Session session, Consumer<ManagerMessage> sink) {
      sink.accept(new ManagerMessage.RoleAssigned(Role.MANAGER, Optional.of("mark")));
      try {
        Thread.sleep(Long.MAX_VALUE);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {}

    final BlockingQueue<AgentMessage.Statuses> reports = new LinkedBlockingQueue<>();

    AgentMessage.Statuses nextReport() throws InterruptedException {
      return Optional.ofNullable(reports.poll(60, TimeUnit.SECONDS)).orElseThrow();
    }

    @Override
    public void report(Session session, AgentMessage.Statuses statuses) {
      reports.add(statuses);
    }
  }

  /** Takes reports and never answers. */
  private static final class Forgetful extends OneSession {
    @Override
    public void report(ManagerClient.Session session, AgentMessage.Statuses statuses) {
      super.report(session, statuses);
      try {
        Thread.sleep(Long.MAX_VALUE);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Says that the node is no longer part of the swarm. */
  private static final class Removing extends OneSession {
    @Override
    public ManagerMessage.SessionStarted open(LeaderRoute route, Hello hello) {
      throw new ManagerFailure.Removed(TestTasks.fence(1, 1));
    }
  }
}
