package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;

import dev.waggle.it.container.UnixHttp;
import dev.waggle.it.linear.Call;
import dev.waggle.it.linear.Request;
import dev.waggle.it.linear.Response;
import dev.waggle.it.linear.Response.Shown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Three clients at each manager that contend for the same three names, and the record of their
 * calls. The names change every few hundred calls, which keeps the search for an order short.
 * Shared between threads.
 */
final class ConfigClients implements AutoCloseable {
  private static final int CALLS_OF_A_GROUP = 300;
  private static final int NAMES_OF_A_GROUP = 3;
  private static final int WRITERS_AT_EACH = 2;

  /** Longer than the leader's own deadline, so that few outcomes stay unknown. */
  private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(40);

  /**
   * Shorter than a fault. A deposed leader can only be caught by a read that begins after its
   * successor's first write, so one client of each manager never waits long.
   */
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(2);

  private final FaultSwarm swarm;
  private final String run = "c" + Long.toString(System.currentTimeMillis(), 36);
  private final long start = System.nanoTime();
  private final AtomicLong clock = new AtomicLong();
  private final AtomicLong values = new AtomicLong();
  private final AtomicInteger counted = new AtomicInteger();
  private final Map<String, Shown> lastSeen = new ConcurrentHashMap<>();
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean closed;

  private record Client(int number, int manager, ConfigApi api) {}

  private ConfigClients(FaultSwarm swarm) {
    this.swarm = swarm;
  }

  static ConfigClients start(FaultSwarm swarm, Random seeds, boolean staleReads) {
    ConfigClients all = new ConfigClients(swarm);
    for (int manager : swarm.managers()) {
      for (int n = 0; n <= WRITERS_AT_EACH; n++) {
        boolean writes = n < WRITERS_AT_EACH;
        Client client = all.client(manager, writes ? WRITER_TIMEOUT : READER_TIMEOUT, staleReads);
        Random random = new Random(seeds.nextLong());
        all.threads.add(
            CompletableFuture.runAsync(
                () -> all.work(client, writes, random),
                work -> new Thread(work, "client " + client.number()).start()));
      }
    }
    return all;
  }

  private Client client(int manager, Duration timeout, boolean staleReads) {
    UnixHttp socket = new UnixHttp(swarm.nodes().socket(manager), timeout);
    return new Client(threads.size(), manager, new ConfigApi(socket, staleReads));
  }

  /** Nanoseconds since the start; never the same twice. */
  long now() {
    return clock.updateAndGet(last -> Math.max(last + 1, System.nanoTime() - start));
  }

  List<Call> calls() {
    return List.copyOf(calls);
  }

  private int currentGroup() {
    return counted.get() / CALLS_OF_A_GROUP;
  }

  private void work(Client client, boolean writes, Random random) {
    while (!closed) {
      int current = currentGroup();
      int group = !writes && random.nextInt(10) == 0 ? random.nextInt(current + 1) : current;
      String name = label(group) + "-" + (char) ('a' + random.nextInt(NAMES_OF_A_GROUP));
      Response response = call(client, group, choose(name, random.nextInt(writes ? 10 : 3)));
      int millis = response.outcome().isDecided() ? random.nextInt(60) : 200;
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  /** Builds a request. Choices 0 to 2 are reads. */
  private Request choose(String name, int choice) {
    if (choice < 3) {
      return choice == 0 ? Request.list() : Request.read(name);
    }
    Shown seen = lastSeen.get(name);
    if (seen == null || choice < 5) {
      return Request.create(name, values.incrementAndGet());
    }
    return choice == 5
        ? Request.remove(name, seen.id())
        : Request.update(name, seen.version(), values.incrementAndGet());
  }

  private Response call(Client client, int group, Request request) {
    long began = now();
    Response response = client.api().call(label(group), request);
    calls.add(new Call(client.number(), client.manager(), group, began, now(), request, response));
    // Only after the call has ended: the model relies on it.
    response.configs().forEach(shown -> lastSeen.put(shown.name(), shown));
    if (response.outcome() != Response.Outcome.FAILED) {
      counted.incrementAndGet();
    }
    return response;
  }

  private String label(int group) {
    return run + "-" + group;
  }

  /** Lists every group once more, so that no write is lost unseen. To be called after the close. */
  void readAll() {
    int last = currentGroup();
    for (int group = 0; group <= last; group++) {
      int listed = group;
      Client client = client(group % swarm.managers().size() + 1, WRITER_TIMEOUT, false);
      eventually("the last list of group " + group)
          .pollDelay(Duration.ZERO)
          .until(() -> call(client, listed, Request.list()).outcome().isDecided());
    }
  }

  /** Waits for all calls to end. Throws if a client got a response that it could not parse. */
  @Override
  public void close() {
    closed = true;
    CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new)).join();
  }
}
