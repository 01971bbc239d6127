package dev.waggle.manager.core.agents.nettable;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Patterns for the values in table rows, which agents put into commands and hosts files. */
final class SafePatterns {
  static final Predicate<String> NAME = matcher("\\w[\\w.-]{0,252}");
  static final Predicate<String> NAMESERVER = matcher("[0-9a-fA-F:.]{2,45}");
  static final Predicate<String> HOST_AND_PORT = matcher("[\\w\\[][\\w.:%\\]-]{0,260}");
  static final Predicate<String> MAC = matcher("([0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}");
  static final Predicate<String> REQUEST = matcher("[0-9a-z]{1,32}");
  static final Predicate<String> TUNNEL_KEY = matcher("[A-Za-z0-9+/]{43}=");

  /** Longer than any swarm id, so a standalone container's row cannot replace a task's. */
  static final Predicate<String> CONTAINER = matcher("[0-9a-f]{64}");

  private SafePatterns() {}

  private static Predicate<String> matcher(String pattern) {
    return Pattern.compile(pattern).asMatchPredicate();
  }

  /** Returns the distinct values that match. */
  static List<String> matching(Predicate<String> matcher, List<String> values) {
    return values.stream().filter(matcher).distinct().toList();
  }
}
