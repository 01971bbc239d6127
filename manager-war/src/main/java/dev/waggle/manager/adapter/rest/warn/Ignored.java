package dev.waggle.manager.adapter.rest.warn;

import dev.waggle.json.StatedFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Collects the warnings about the fields of one request that have no effect. */
final class Ignored {
  private static final int MAX_WARNINGS = 10;
  private static final int LONGEST_NAME = 120;

  private final List<String> warnings = new ArrayList<>();

  Ignored() {}

  /** Starts with a warning for each field that this version of Waggle does not know. */
  Ignored(Record sent) {
    StatedFields.of(sent).unknown().forEach(path -> field(path, "Waggle does not know this field"));
  }

  /** Adds the fields that the client's version of the API does not have. */
  void tooNew(Record sent, Record kept, Set<String> except) {
    if (!sent.equals(kept)) {
      Set<String> lost = StatedFields.of(sent).known();
      lost.removeAll(StatedFields.of(kept).known());
      lost.stream()
          .filter(path -> except.stream().noneMatch(path::startsWith))
          .forEach(path -> field(path, "use a newer version of the API"));
    }
  }

  void field(String path, String why) {
    add(plain(path) + " has no effect: " + why);
  }

  void when(boolean ignored, String path, String why) {
    if (ignored) {
      field(path, why);
    }
  }

  void add(String warning) {
    if (warnings.size() <= MAX_WARNINGS && !warnings.contains(warning)) {
      warnings.add(warnings.size() < MAX_WARNINGS ? warning : "There are more warnings.");
    }
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Sanitizes a client-supplied name for terminals and HTTP headers. */
  static String plain(String name) {
    return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("[^\\w. {}-]", "?");
  }
}
