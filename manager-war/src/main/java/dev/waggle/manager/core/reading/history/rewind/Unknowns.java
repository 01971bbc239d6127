package dev.waggle.manager.core.reading.history.rewind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Summarizes in a few sentences what could not be reconstructed from the history. */
final class Unknowns {
  private static final int MAX_NAMES = 5;

  enum Kind {
    CHANGED("Shown with today's values, because the history does not keep the earlier ones"),
    REMOVED("Removed since, so definition, labels, reservations and addresses are not known"),
    INFERRED(
        "The state is inferred, because the rows from before have been deleted or are missing");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  private final Map<Kind, SortedSet<String>> objects = new TreeMap<>();

  void add(Kind kind, String object) {
    objects.computeIfAbsent(kind, _ -> new TreeSet<>()).add(object);
  }

  void addChanged(Trace trace) {
    List<String> parts =
        trace.otherParts().stream().filter(part -> !part.equals("force update")).toList();
    if (!parts.isEmpty()) {
      add(Kind.CHANGED, trace.name() + " (" + String.join(", ", parts) + ")");
    }
  }

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    objects.forEach((kind, names) ->
        sentences.add(
            kind.words
                + ": "
                + names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES
                    ? " and " + (names.size() - MAX_NAMES) + " more."
                    : ".")));
    return sentences;
  }
}
