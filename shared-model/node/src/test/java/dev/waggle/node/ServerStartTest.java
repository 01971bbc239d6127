package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ServerStartTest {
  private static final long GENEROUS_SECONDS = 30;

  private final CountDownLatch deployed = new CountDownLatch(1);
  private final CountDownLatch done = new CountDownLatch(1);
  private final CountDownLatch begun = new CountDownLatch(1);
  private final AtomicReference<ServerStart> start = new AtomicReference<>();

  /** Starts an application and then has something else to do, as a server does. */
  private final class Server {
    void start() {
      start.set(ServerStart.when(Set.of(Server.class.getName()), () -> true, begun::countDown));
      deployed.countDown();
      await(done);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(GENEROUS_SECONDS, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void startServer() {
    Thread main =
        new Thread(() -> {
          new Server().start();
          await(begun); // the thread lives on, as a launcher's does
        });
    main.setDaemon(true);
    main.start();
    await(deployed);
  }

  @Test
  void nothing_begins_before_the_server_is_done() throws InterruptedException {
    startServer();
    assertThat(begun.await(300, TimeUnit.MILLISECONDS)).isFalse();
    done.countDown();
    await(begun);
  }

  @Test
  void a_server_that_ends_before_it_was_done_has_nothing_begun() throws InterruptedException {
    startServer();
    start.get().close();
    done.countDown();
    assertThat(begun.await(300, TimeUnit.MILLISECONDS)).isFalse();
    begun.countDown();
  }

  @Test
  void nothing_begins_before_it_is_ready() throws InterruptedException {
    ServerStart.when(() -> done.getCount() == 0, begun::countDown);
    assertThat(begun.await(100, TimeUnit.MILLISECONDS)).isFalse();
    done.countDown();
    await(begun);
  }

  @Test
  void on_a_server_that_is_not_known_it_begins_at_once() {
    ServerStart.when(() -> true, begun::countDown);
    await(begun);
  }
}
