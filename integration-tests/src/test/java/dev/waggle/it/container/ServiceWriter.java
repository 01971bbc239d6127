package dev.waggle.it.container;

import dev.waggle.it.container.UnixHttp.Answer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Creates services one after the other through one node, also during faults. Records each create as
 * acknowledged, refused or of unknown outcome. Never retries a name.
 */
public final class ServiceWriter implements Runnable, AutoCloseable {
  private static final String SPEC =
      """
      {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"web"}},"Mode":{"Replicated":{"Replicas":0}}}\
      """;
  private static final int CREATED = 201;
  private static final long PACE_NANOS = 100_000_000;

  /** The error texts that leave the outcome of a write unknown. */
  private static final List<String> UNKNOWN =
      List.of("context deadline exceeded", "broke before it answered", "broke off before");

  private final String name;
  private final UnixHttp api;
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final Map<String, String> refused = new ConcurrentHashMap<>();
  private final Set<String> unknown = ConcurrentHashMap.newKeySet();
  private final Thread thread;
  private volatile boolean closed;

  private ServiceWriter(String name, UnixHttp api) {
    this.name = name;
    this.api = api;
    this.thread = new Thread(this, "writer at " + name);
  }

  /** Starts a writer whose service names begin with {@code name}. */
  public static ServiceWriter start(String name, UnixHttp api) {
    ServiceWriter writer = new ServiceWriter(name, api);
    writer.thread.start();
    return writer;
  }

  /** Whether an error says that the write may have been carried out all the same. */
  public static boolean leavesOutcomeOpen(Answer answer) {
    return UNKNOWN.stream().anyMatch(answer.body()::contains);
  }

  /** Returns the prefix of the service names. */
  public String name() {
    return name;
  }

  /** Returns the names of the services whose creation was acknowledged. */
  public List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Returns the response to each refused create, by service name. */
  public Map<String, String> refused() {
    return Map.copyOf(refused);
  }

  /** Returns the names of the services whose creation has an unknown outcome. */
  public Set<String> unknown() {
    return Set.copyOf(unknown);
  }

  @Override
  public void run() {
    for (int n = 1; !closed; n++) {
      create(name + "-service-" + n);
      LockSupport.parkNanos(PACE_NANOS);
    }
  }

  private void create(String service) {
    long asked = System.nanoTime();
    try {
      Answer answer = api.post("/services/create", SPEC.formatted(service));
      if (answer.status() == CREATED) {
        acknowledged.add(service);
      } else if (leavesOutcomeOpen(answer)) {
        unknown.add(service);
      } else {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - asked);
        refused.put(
            service, answer.status() + " " + answer.body().strip() + " after " + seconds + " s");
      }
    } catch (IOException _) {
      unknown.add(service); // the node is dead, or died in this moment
    }
  }

  /** Stops writing and waits for the response to the current request. */
  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
