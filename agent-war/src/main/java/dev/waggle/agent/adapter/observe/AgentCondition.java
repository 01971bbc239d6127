package dev.waggle.agent.adapter.observe;

import dev.waggle.node.AgentSocket.Condition;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** How the agent is, told by its loop and shown by the readiness check. Shared between threads. */
@ApplicationScoped
public class AgentCondition {
  /** The loop tells it several times a second. */
  private static final long HUNG_SECONDS = 30;

  private final LongSupplier nanoTime;
  private final Map<String, BooleanSupplier> parts = new ConcurrentSkipListMap<>();
  private volatile Condition current = Condition.down("starting");
  private volatile long toldAt;

  public AgentCondition() {
    this(System::nanoTime);
  }

  AgentCondition(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** A loop that hangs in an fsync reports nothing, so its silence counts. */
  public Condition current() {
    Condition told = current;
    long silence = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - toldAt);
    if (told.notReady().isPresent() || silence < HUNG_SECONDS) {
      return told;
    }
    String why = "the agent has made no progress for " + silence + " s: check its disk";
    return new Condition(
        Optional.of(why), told.member(), told.session(), told.tasks(), told.troubles());
  }

  /** Watches a thread that nothing starts again. */
  public void needs(String part, BooleanSupplier isAlive) {
    parts.put(part, isAlive);
  }

  /** Says which of those has died; empty while all run. */
  public Optional<String> deadPart() {
    return parts.entrySet().stream()
        .filter(part -> !part.getValue().getAsBoolean())
        .findFirst()
        .map(part -> "the agent's thread for " + part.getKey() + " has died: restart the node");
  }

  public void set(Condition condition) {
    toldAt = nanoTime.getAsLong();
    current = condition;
  }

  /** Nobody looks after the tasks until it is set again. */
  public void failed(String why) {
    current = Condition.down(why);
  }
}
