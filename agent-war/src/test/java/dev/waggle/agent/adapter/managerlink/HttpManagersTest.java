package dev.waggle.agent.adapter.managerlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.SessionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The thread of an abandoned HTTP client ends only when no request counts as pending. */
@Timeout(300)
class HttpManagersTest {
  private static final int CALLS = 500;
  private static final int LATEST_INTERRUPT_NANOS = 2_000_000;
  private static final Heartbeat HEARTBEAT =
      new Heartbeat(
          0, Optional.empty(), Optional.empty(), List.of(), Optional.empty(), Optional.empty());

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CALLS);
  private final Session session;

  HttpManagersTest() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.close();
        });
    server.start();
    String address = "127.0.0.1:" + server.getAddress().getPort();
    LeaderRoute route = new LeaderRoute(new ManagerAddress(TestTasks.NODE, address), false);
    session = new Session(route, new SessionId("s".repeat(25)));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void interrupted_heartbeats_leave_no_thread() throws InterruptedException {
    awaitEnd(selectorAfterInterrupts((managers, in) -> managers.heartbeat(in, HEARTBEAT)));
  }

  @Test
  void interrupted_streams_leave_no_thread() throws InterruptedException {
    awaitEnd(selectorAfterInterrupts((managers, in) -> managers.assignments(in, _ -> {})));
  }

  @Test
  void a_large_swarm_gets_one_new_client_for_its_longer_handshakes() {
    HttpManagers managers = PlainManagers.dial();
    Set<Thread> before = selectors();

    List.of(0, 2, 3, 8).forEach(seconds -> managers.extendTimeouts(Duration.ofSeconds(seconds)));

    assertThat(selectors()).filteredOn(thread -> !before.contains(thread)).hasSize(1);
    managers.heartbeat(session, HEARTBEAT);
  }

  /** Interrupts a new client's calls at random moments and returns its selector thread. */
  private Thread selectorAfterInterrupts(BiConsumer<HttpManagers, Session> call)
      throws InterruptedException {
    Set<Thread> before = selectors();
    HttpManagers managers = PlainManagers.dial();
    Set<Thread> started = selectors();
    started.removeAll(before);
    assertThat(started).hasSize(1);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < CALLS; i++) {
      Thread caller = new Thread(() -> call.accept(managers, session));
      caller.setUncaughtExceptionHandler((_, _) -> {});
      caller.start();
      LockSupport.parkNanos(random.nextInt(LATEST_INTERRUPT_NANOS));
      caller.interrupt();
      caller.join();
    }
    return started.iterator().next();
  }

  private static void awaitEnd(Thread selector) {
    await("the end of " + selector.getName())
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          System.gc();
          return !selector.isAlive();
        });
  }

  private static Set<Thread> selectors() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("-SelectorManager"))
        .collect(Collectors.toCollection(HashSet::new));
  }
}
