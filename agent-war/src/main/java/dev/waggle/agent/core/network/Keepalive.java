package dev.waggle.agent.core.network;

import java.util.Map;

/**
 * The TCP keepalive timers of a task on an overlay. A client that awaits an answer sends nothing,
 * so only a probe tells it that its peer was replaced, and the kernel's first comes after two
 * hours. That probe is reset at once. Silence ends a connection only after the kernel's nine
 * probes, which outlast a minute without network.
 */
public final class Keepalive {
  /** Plain processes get the same from {@code attach.sh}. */
  private static final Map<String, String> TIMERS =
      Map.of("net.ipv4.tcp_keepalive_time", "10", "net.ipv4.tcp_keepalive_intvl", "10");

  private Keepalive() {}

  /** Returns the sysctls to add. None if the user has set a timer, since they work together. */
  public static Map<String, String> defaults(Map<String, String> own) {
    return own.keySet().stream().anyMatch(key -> key.contains("tcp_keepalive_"))
        ? Map.of()
        : TIMERS;
  }
}
