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
  private final Map<String, BooleanSupplier> threads = new ConcurrentSkipListMap<>();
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
    long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - updatedAt);
    if (last.notReady().isPresent() || ageSeconds < HUNG_SECONDS) {
      return last;
    }
    String why = "the agent has made no progress for " + ageSeconds + " s: check its disk";
    return new Condition(
        Optional.of(why),
        last.member(),
        last.session(),
        last.tasks(),
        last.troubles(),
        last.leftovers());
  }

  /** Registers an essential thread that is never restarted. */
  public void watchThread(String thread, BooleanSupplier isAlive) {
    threads.put(thread, isAlive);
  }

  public Optional<String> deadThread() {
    return threads.entrySet().stream()
        .filter(thread -> !thread.getValue().getAsBoolean())
        .findFirst()
        .map(thread -> "the agent's thread for " + thread.getKey() + " has died: restart the node");
  }

  public void set(Condition condition) {
    updatedAt = nanoTime.getAsLong();
    current = condition;
  }

  /** Marks the agent as down until the next {@link #set}. */
  public void setDown(String why) {
    current = Condition.down(why);
  }
}
