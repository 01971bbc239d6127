package dev.waggle.it.golden;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Docker's or Waggle's output for a call, as lines. They are grouped by subject, such as a request
 * or an object of a list, so that a subject which the other side lacks is one difference, not
 * fifty.
 */
final class Facts {
  private final Map<String, List<String>> bySubject = new LinkedHashMap<>();
  private final Set<String> ordered = new HashSet<>();

  /** Adds a line whose position and repetitions are ignored. */
  void add(String subject, String line) {
    List<String> lines = bySubject.computeIfAbsent(subject, _ -> new ArrayList<>());
    if (!lines.contains(line)) {
      lines.add(line);
    }
  }

  /** Sets all lines of a subject. Their order and repetitions are compared. */
  void put(String subject, List<String> lines) {
    bySubject.put(subject, lines);
    ordered.add(subject);
  }

  /** Returns the lines that this side has and the other lacks. */
  List<String> beyond(Facts other) {
    List<String> result = new ArrayList<>();
    bySubject.forEach((subject, lines) -> {
      List<String> others = other.bySubject.get(subject);
      if (others == null) {
        result.add(subject + " is there");
        return;
      }
      List<String> rest = new ArrayList<>(lines);
      others.forEach(rest::remove);
      rest.forEach(line -> result.add(subject + ": " + line));
      if (ordered.contains(subject) && !shared(lines, others).equals(shared(others, lines))) {
        result.add(subject + " has another order");
      }
    });
    return result;
  }

  private static List<String> shared(List<String> lines, List<String> others) {
    return lines.stream()
        .filter(line -> Collections.frequency(lines, line) == Collections.frequency(others, line))
        .toList();
  }
}
