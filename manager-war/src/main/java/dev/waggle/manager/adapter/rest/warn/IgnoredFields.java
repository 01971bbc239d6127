package dev.waggle.manager.adapter.rest.warn;

import dev.waggle.json.StatedFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Collects the warnings about the fields of one request that have no effect. */
final class IgnoredFields {
  private static final int MAX_WARNINGS = 10;
  private static final int LONGEST_NAME = 120;

  private final List<String> warnings = new ArrayList<>();

  IgnoredFields() {}

  /** Starts with a warning for each field that this version of Waggle does not know. */
  IgnoredFields(Record original) {
    StatedFields.of(original)
        .unknown()
        .forEach(path -> warn(path, "Waggle does not know this field"));
  }

  /** Adds the fields that the client's version of the API does not have. */
  void warnTooNew(Record original, Record effective, Set<String> except) {
    if (!original.equals(effective)) {
      Set<String> dropped = StatedFields.of(original).known();
      dropped.removeAll(StatedFields.of(effective).known());
      dropped.stream()
          .filter(path -> except.stream().noneMatch(path::startsWith))
          .forEach(path -> warn(path, "use a newer version of the API"));
    }
  }

  void warn(String path, String reason) {
    add(sanitize(path) + " has no effect: " + reason);
  }

  void warnIf(boolean ignored, String path, String reason) {
    if (ignored) {
      warn(path, reason);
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
  static String sanitize(String name) {
    return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("[^\\w. {}-]", "?");
  }
}
