package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks each machine for a site in turn, until it is closed. Nothing is retried. */
final class Visitors implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger rounds = new AtomicInteger();
  private final List<String> failures = new CopyOnWriteArrayList<>();

  @SuppressWarnings("FutureReturnValueIgnored") // assertAllServed notices if the rounds end
  Visitors(Pebble ca, String name, List<Integer> machines) {
    Runnable round =
        () -> {
          for (int host : machines) {
            Command.Answer answer = ca.visit(name, host);
            if (answer.exitCode() != 0) {
              failures.add(LocalTime.now() + " machine " + host + ": " + answer.errors().strip());
            }
          }
          rounds.incrementAndGet();
        };
    thread.scheduleWithFixedDelay(round, 0, 300, TimeUnit.MILLISECONDS);
  }

  void assertAllServed(String during) {
    int enough = rounds.get() + 3;
    eventually("more visits").until(() -> rounds.get() >= enough);
    assertThat(failures).as("failed visits during " + during).isEmpty();
    System.out.printf("passed: %s, after %d rounds of visits%n", during, rounds.get());
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
