package dev.waggle.fleet;

import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionAction;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.agent.core.session.SessionStepper.Ending;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.node.Packing;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.PullReport;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.network.MemberRow;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fake agent without threads. The real {@link SessionStepper} decides when it connects and sends
 * heartbeats, with the real timeouts. Confined to the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // timers that nobody cancels
final class PlayedAgent {
  private static final Duration OPEN = Duration.ofSeconds(6);
  private static final Duration REPORT = Duration.ofSeconds(10);
  private static final long REPORT_AGAIN_MILLIS = 200;
  private static final boolean USAGE = Boolean.getBoolean("waggle.fleet.usage");

  private final PlayedNode node;
  private final EventLoop loop;
  private final EventLines.Shared texts;
  private final Tally tally;
  private final Connections connections;
  private final PlayedTasks tasks;
  private final SessionStepper stepper =
      new SessionStepper((from, to) -> ThreadLocalRandom.current().nextLong(from, to));
  private List<ManagerAddress> managers;
  private PlayedTable table = PlayedTable.EMPTY;
  private long applied;
  private int announcedSize;
  private boolean hasSample;
  private @Nullable Session session;
  private @Nullable Future<?> alarm;

  private static final class Session {
    private final LeaderRoute route;
    private final String path;
    private Runnable hangUp = () -> {};
    private final HeartbeatCodec codec = new HeartbeatCodec();
    private Runnable closeHeartbeats = () -> {};
    private @Nullable Consumer<byte[]> heartbeatStream;
    private boolean dialsHeartbeats;
    private long sequence;
    private int silentSeconds;
    private boolean hasTable;
    private boolean reportedAll;
    private boolean reporting;
    private List<PullReport> pulls = List.of();

    Session(LeaderRoute route, ManagerMessage.SessionStarted started) {
      this.route = route;
      this.dialsHeartbeats = started.heartbeatStream() && !route.relay();
      this.path = Paths.SESSION + "/" + started.sessionId() + "/";
    }
  }

  PlayedAgent(PlayedNode node, EventLoop loop, EventLines.Shared texts, Tally tally) {
    this.node = node;
    this.loop = loop;
    this.texts = texts;
    this.tally = tally;
    this.connections = new Connections(loop, node.tls(), node.address(), this::swarmSize);
    this.tasks = new PlayedTasks(tally);
    this.managers = node.grant().managers();
  }

  void start() {
    step();
    managers.forEach(this::standBy);
    if (USAGE) {
      long period = UsageReport.PERIOD.toMillis();
      loop.scheduleWithFixedDelay(
          this::measure,
          ThreadLocalRandom.current().nextLong(period),
          period,
          TimeUnit.MILLISECONDS);
    }
  }

  private void measure() {
    hasSample = true;
    stepper.requestEarlyHeartbeat();
    step();
  }

  /** Stops sending without closing the connections, like a crashed machine. */
  void die() {
    stepper.close();
    session = null;
  }

  /** Returns whether the agent has a session and has received its tasks and its table. */
  boolean isInSession() {
    return session != null && session.sequence > 0 && session.hasTable && session.reportedAll;
  }

  void fail(TaskId task) {
    tasks.fail(task);
    Optional.ofNullable(session).ifPresent(this::report);
  }

  long running() {
    return tasks.running();
  }

  PlayedTable table() {
    return table;
  }

  /** Counts a second towards the stream's timeout. Event loop stalls do not count. */
  void tick() {
    Session current = session;
    Duration limit = SessionStepper.READ_TIMEOUT.plus(SessionStepper.leeway(swarmSize()));
    if (current != null && ++current.silentSeconds > limit.toSeconds()) {
      end(current, Ending.BROKEN);
    }
  }

  private int swarmSize() {
    return Math.max(announcedSize, table.nodes());
  }

  private void step() {
    if (alarm != null) {
      alarm.cancel(false);
    }
    SessionAction next = stepper.next(nowMillis());
    if (next instanceof SessionAction.Connect) {
      connect(stepper.pick(managers, node.grant().nodeId()).orElseThrow());
    } else if (next instanceof SessionAction.SendHeartbeat && session != null) {
      sendHeartbeat(session);
    } else if (next instanceof SessionAction.Await await && await.millis() < Long.MAX_VALUE) {
      alarm = loop.schedule(this::step, await.millis(), TimeUnit.MILLISECONDS);
    }
  }

  private void connect(LeaderRoute route) {
    AgentMessage hello = node.hello().withTable(Optional.of(table.digest()));
    post(
        route,
        Paths.SESSION,
        hello,
        OPEN.plus(SessionStepper.leeway(swarmSize())),
        (status, body) -> {
          Object answer =
              status == 200 || status == 421
                  ? EngineJson.log().fromJson(body, ManagerMessage.class)
                  : status;
          if (answer instanceof ManagerMessage.SessionStarted started && !stepper.isClosed()) {
            opened(new Session(route, started), started);
          } else if (answer instanceof ManagerMessage.NotLeader elsewhere) {
            stepper.onRedirect(elsewhere.leader());
          } else {
            stepper.onEnded(Ending.NO_SESSION, nowMillis());
          }
          step();
        });
  }

  private void opened(Session opened, ManagerMessage.SessionStarted started) {
    tally.sessions++;
    session = opened;
    managers = started.managers();
    announcedSize = started.nodes().orElse(0);
    stepper.onOpened(started.heartbeatPeriod(), nowMillis());
    EventLines lines = new EventLines(texts, text -> onEvent(opened, text));
    opened.hangUp =
        connections.send(
            Connections.request(
                opened.route, opened.path + Paths.ASSIGNMENTS + Packing.QUERY, Optional.empty()),
            Duration.ZERO,
            chunk -> {
              opened.silentSeconds = 0;
              tally.bytes += chunk.readableBytes();
              lines.take(chunk);
            },
            status -> end(opened, status == 200 ? Ending.ENDED : Ending.BROKEN));
    report(opened);
  }

  private void end(Session ended, Ending how) {
    if (session == ended) {
      session = null;
      ended.hangUp.run();
      ended.closeHeartbeats.run();
      stepper.setSwarmSize(swarmSize());
      stepper.onEnded(how, nowMillis());
      step();
    }
  }

  private void onEvent(Session from, EventText text) {
    if (session != from) {
      return;
    }
    ManagerMessage message = text.message(table);
    if (message instanceof ManagerMessage.KeepAlive) {
      stepper.onKeepAlive(swarmSize(), nowMillis());
      step();
    } else if (message instanceof ManagerMessage.Complete complete) {
      from.sequence = complete.set().sequence();
      tasks.complete(complete.set().tasks());
    } else if (message instanceof ManagerMessage.Incremental next) {
      from.sequence = next.change().sequence();
      tasks.changed(next.change().tasks(), next.change().removedTasks());
    } else if (message instanceof ManagerMessage.Networks networks) {
      table = text.appliedTo(table);
      from.hasTable = true;
      applied(networks);
    } else if (message instanceof ManagerMessage.Pulls pulls) {
      from.pulls =
          pulls.orders().stream()
              .map(order -> new PullReport(order.id(), PullReport.State.PRESENT, ""))
              .toList();
      stepper.requestUrgentHeartbeat();
      loop.execute(this::step);
    }
    tasks.step(table);
    report(from);
  }

  private void applied(ManagerMessage.Networks networks) {
    List<MemberRow> members = networks.put().members();
    // The leader sends drained members in a separate message.
    if (!members.isEmpty() && members.getFirst().trafficState() == MemberRow.TrafficState.DRAINED) {
      members.forEach(row -> tasks.drained(row.id()));
    }
    if (applied != networks.fence().index() && !networks.unhurried()) {
      stepper.requestUrgentHeartbeat();
      loop.execute(this::step);
    }
    applied = networks.fence().index();
  }

  private void sendHeartbeat(Session in) {
    if (session == in && in.dialsHeartbeats && stepper.mayStream(nowMillis())) {
      dialHeartbeats(in);
      return;
    }
    if (session == in) {
      tally.heartbeats++;
      Heartbeat heartbeat =
          node.heartbeat(in.sequence, applied)
              .withPulls(in.pulls)
              .withTimeout(SessionStepper.timeout(swarmSize()))
              .withUsage(hasSample ? Optional.of(tasks.sample()) : Optional.empty());
      hasSample = false;
      if (in.heartbeatStream == null) {
        request(in, heartbeat);
        return;
      }
      in.heartbeatStream.accept(in.codec.write(heartbeat));
    }
    stepper.heartbeatDone(nowMillis());
    loop.execute(this::step);
  }

  /**
   * Opens the heartbeat stream, then sends heartbeats. Unlike a real agent, tries once per session.
   */
  private void dialHeartbeats(Session in) {
    in.dialsHeartbeats = false;
    in.closeHeartbeats =
        connections.upgrade(
            in.route,
            in.path + Paths.HEARTBEAT,
            writer -> {
              in.heartbeatStream = writer;
              sendHeartbeat(in);
            },
            () -> {
              boolean waits = in.heartbeatStream == null;
              in.heartbeatStream = null;
              if (waits) {
                sendHeartbeat(in);
              }
            });
  }

  private void request(Session in, Heartbeat heartbeat) {
    post(
        in.route,
        in.path + Paths.HEARTBEAT,
        heartbeat,
        SessionStepper.HEARTBEAT_TIMEOUT.plus(SessionStepper.leeway(swarmSize())),
        (status, _) -> {
          stepper.heartbeatDone(nowMillis());
          endIfOver(in, status);
          step();
        });
  }

  private void report(Session in) {
    if (session != in || in.reporting || (in.reportedAll && !tasks.hasNews())) {
      return;
    }
    in.reporting = true;
    Statuses said = new Statuses(!in.reportedAll, tasks.report(!in.reportedAll));
    post(
        in.route,
        in.path + Paths.STATUSES,
        said,
        REPORT.plus(SessionStepper.leeway(swarmSize())),
        (status, _) -> {
          boolean taken = status == 200 || status == 204;
          if (taken) {
            in.reportedAll = true;
            tasks.acknowledged(said.updates());
          }
          endIfOver(in, status);
          Runnable again =
              () -> {
                in.reporting = false;
                report(in);
              };
          loop.schedule(again, taken ? 0 : REPORT_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        });
  }

  private void endIfOver(Session in, int status) {
    if (status == 404 || status == 421) {
      end(in, Ending.ENDED);
    }
  }

  /** The idle connection on which a manager would call for logs and exec. */
  private void standBy(ManagerAddress manager) {
    if (stepper.isClosed()) {
      return;
    }

    long pause = ThreadLocalRandom.current().nextLong(500, 1_000);
    connections.upgrade(
        new LeaderRoute(manager, false),
        Paths.CALL + "?" + LogSearch.OFFER + "=1",
        _ -> {},
        () -> loop.schedule(() -> standBy(manager), pause, TimeUnit.MILLISECONDS));
  }

  private void post(
      LeaderRoute route,
      String path,
      AgentMessage message,
      Duration limit,
      BiConsumer<Integer, byte[]> done) {
    byte[] json = EngineJson.log().toJsonBytes(message, AgentMessage.class);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    connections.send(
        Connections.request(route, path, Optional.of(json)),
        limit,
        chunk -> body.writeBytes(ByteBufUtil.getBytes(chunk)),
        status -> done.accept(status, body.toByteArray()));
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
