package dev.waggle.node;

import java.util.Optional;
import java.util.Properties;

/**
 * The kind of server that this node runs on: its own, or one that it shares with other applications
 * as {@code waggle.ear}. A node on a shared server must not end the JVM or change its settings.
 * Thread-safe.
 */
public final class Hosting {
  private static final String HEAP = "dev.waggle.heap";
  private static final String STARTED = "dev.waggle.started";
  private static final Optional<Properties> EAR_VALUES = earValues();

  private Hosting() {}

  private static Optional<Properties> earValues() {
    try {
      Class<?> hosted = Class.forName("dev.waggle.hosted.Hosted");
      return Optional.of((Properties) hosted.getField("HANDOVER").get(null));
    } catch (ReflectiveOperationException _) {
      return Optional.empty();
    }
  }

  /** Whether the server has other applications. */
  public static boolean shared() {
    return EAR_VALUES.isPresent();
  }

  /** The properties through which the manager WAR and the agent WAR share values. */
  static Properties handover() {
    return EAR_VALUES.orElseGet(System::getProperties);
  }

  /** The bytes of heap from which the node derives its limits. */
  public static long heap() {
    return EAR_VALUES
        .map(values -> values.getProperty(HEAP))
        .map(Long::valueOf)
        .orElseGet(Runtime.getRuntime()::maxMemory);
  }

  /** Sets the node's share of a shared server's heap, before its parts are created. */
  public static void heap(long bytes) {
    EAR_VALUES.ifPresent(values -> values.setProperty(HEAP, Long.toString(bytes)));
  }

  /**
   * Whether the manager has locked the data directory, so that the agent may use it. Always true on
   * the node's own server, which starts the agent only after the manager.
   */
  public static boolean hasManager() {
    return EAR_VALUES.map(values -> values.containsKey(STARTED)).orElse(true);
  }

  /** Lets the agent start. */
  public static void managerStarted() {
    EAR_VALUES.ifPresent(values -> values.setProperty(STARTED, ""));
  }
}
