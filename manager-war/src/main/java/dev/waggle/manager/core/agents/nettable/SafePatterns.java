package dev.waggle.manager.core.agents.nettable;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Patterns for the values in table rows, which agents put into commands and hosts files. */
final class SafePatterns {
  static final Predicate<String> NAME = form("\\w[\\w.-]{0,252}");
  static final Predicate<String> NAMESERVER = form("[0-9a-fA-F:.]{2,45}");
  static final Predicate<String> HOST_AND_PORT = form("[\\w\\[][\\w.:%\\]-]{0,260}");
  static final Predicate<String> MAC = form("([0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}");
  static final Predicate<String> REQUEST = form("[0-9a-z]{1,32}");
  static final Predicate<String> TUNNEL_KEY = form("[A-Za-z0-9+/]{43}=");

  /** Longer than any swarm id, so a standalone container's row cannot replace a task's. */
  static final Predicate<String> CONTAINER = form("[0-9a-f]{64}");

  private SafePatterns() {}

  private static Predicate<String> form(String pattern) {
    return Pattern.compile(pattern).asMatchPredicate();
  }

  /** Returns the distinct values that match. */
  static List<String> only(Predicate<String> form, List<String> words) {
    return words.stream().filter(form).distinct().toList();
  }
}
