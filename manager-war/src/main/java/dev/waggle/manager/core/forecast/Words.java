package dev.waggle.manager.core.forecast;

import dev.waggle.model.object.Node;
import java.time.Duration;
import java.util.List;

/** Numbers and lists as a sentence has them. */
final class Words {
  private static final int MOST_NAMES = 3;
  private static final long EXACT_SECONDS = 90;
  private static final long EXACT_MINUTES = 90;
  private static final long EXACT_HOURS = 48;

  private Words() {}

  static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** "1 task starts", "2 tasks start". */
  static String tasks(long count, String singular, String plural) {
    return count(count, "task") + " " + (count == 1 ? singular : plural);
  }

  /** "a, b and c"; of more, the first two and how many others. */
  static String names(List<String> names) {
    if (names.size() == 1) {
      return names.get(0);
    }
    int first = Math.min(names.size(), MOST_NAMES) - 1;
    return String.join(", ", names.subList(0, first))
        + " and "
        + (names.size() <= MOST_NAMES ? names.get(first) : (names.size() - first) + " others");
  }

  /** In the one unit that an estimate deserves. */
  static String roughly(Duration time) {
    if (time.toSeconds() < EXACT_SECONDS) {
      return time.toSeconds() + " s";
    }
    long minutes = time.plusSeconds(30).toMinutes();
    long hours = time.plusMinutes(30).toHours();
    if (minutes < EXACT_MINUTES) {
      return minutes + " min";
    }
    return hours < EXACT_HOURS ? hours + " h" : time.plusHours(12).toDays() + " days";
  }

  /** The hostname, or the id of a node that has not reported one. */
  static String nameOf(Node node) {
    return node.hostname().isEmpty() ? node.id().value() : node.hostname();
  }
}
