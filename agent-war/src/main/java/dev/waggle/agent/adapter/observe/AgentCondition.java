package dev.waggle.agent.adapter.observe;

import dev.waggle.node.AgentSocket.Condition;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The agent's health, set by its loop and read by the readiness check. Thread-safe. */
@ApplicationScoped
public class AgentCondition {
  /** The loop counts as hung after this long. Normally it reports every second or faster. */
  private static final long HUNG_SECONDS = 30;

  private final LongSupplier nanoTime;
  private final Map<String, BooleanSupplier> parts = new ConcurrentSkipListMap<>();
  private volatile Condition current = Condition.down("starting");
  private volatile long updatedAt;

  public AgentCondition() {
    this(System::nanoTime);
  }

  AgentCondition(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Reports not ready if the loop has stopped updating, as when it hangs in an fsync. */
  public Condition current() {
    Condition last = current;
    long silence = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - updatedAt);
    if (last.notReady().isPresent() || silence < HUNG_SECONDS) {
      return last;
    }
    String why = "the agent has made no progress for " + silence + " s: check its disk";
    return new Condition(
        Optional.of(why), last.member(), last.session(), last.tasks(), last.troubles());
  }

  /** Registers an essential thread that is never restarted. */
  public void needs(String part, BooleanSupplier isAlive) {
    parts.put(part, isAlive);
  }

  public Optional<String> deadPart() {
    return parts.entrySet().stream()
        .filter(part -> !part.getValue().getAsBoolean())
        .findFirst()
        .map(part -> "the agent's thread for " + part.getKey() + " has died: restart the node");
  }

  public void set(Condition condition) {
    updatedAt = nanoTime.getAsLong();
    current = condition;
  }

  /** Marks the agent as down until the next {@link #set}. */
  public void failed(String why) {
    current = Condition.down(why);
  }
}
