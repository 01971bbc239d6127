package dev.waggle.compose.project;

import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.policy.BackupJob;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One use of {@code x-waggle-backup}.
 *
 * @param node its short or long form
 * @param owner the service, the volume or the bind mount that had it
 * @param job the name of the job that it adds
 * @param minutes the interval
 */
record BackupKey(Node node, Node owner, Place place, String job, int minutes) {

  enum Place {
    SERVICE,
    VOLUME,
    BIND
  }

  private static final int HOUR = 60;
  private static final int DAY = 24 * HOUR;

  /** Cron counts from the full hour and from midnight, so an interval must divide one of them. */
  private static final List<String> INTERVALS =
      List.of("5m", "10m", "15m", "20m", "30m", "1h", "2h", "3h", "4h", "6h", "8h", "12h", "1d");

  /** Takes the key out of its owner, so that the rendered project does not add the job twice. */
  static Optional<BackupKey> take(Node owner, Place place, String name) {
    Node node = owner.remove(BackupJob.KEY).orElse(null);
    if (node == null) {
      return Optional.empty();
    }
    Node every =
        place == Place.SERVICE
            ? Forms.mainValue(node, "every", "keep", "formerly", "job", "kind", "image")
            : Forms.mainValue(node, "every", "keep", "formerly", "job");
    if (every.text().matches("off|false")) {
      return Optional.empty();
    }
    if (!every.text().matches("\\d{1,5}[smhdw]")) {
      throw new LoadException(every, "must be an interval such as 15m, 1h or 1d, or off");
    }
    int minutes = minutes(every.text());
    String nearest =
        Collections.min(INTERVALS, Comparator.comparing(one -> Math.abs(minutes(one) - minutes)));
    if (minutes(nearest) != minutes) {
      throw new LoadException(
          every,
          "is no interval of a backup: the nearest is %s. There are %s"
              .formatted(nearest, String.join(", ", INTERVALS)));
    }
    String job = "backup-" + name.replaceAll("[^\\w-]+", "-").replaceAll("^[-_]+|[-_]+$", "");
    return Optional.of(new BackupKey(node, owner, place, job, minutes));
  }

  private static int minutes(String interval) {
    int count = Integer.parseInt(interval.substring(0, interval.length() - 1));
    return switch (interval.charAt(interval.length() - 1)) {
      case 's' -> count / 60;
      case 'm' -> count;
      case 'h' -> count * HOUR;
      case 'd' -> count * DAY;
      default -> count * 7 * DAY;
    };
  }

  /**
   * Chooses the job's first minute of the hour, and adds its minutes to those that are taken. It
   * follows from the name, so that another key rarely moves it. Databases come first in each
   * quarter of an hour: then the files' next snapshot has every upload that a dump names.
   */
  int chooseMinute(String stack, Set<Integer> taken) {
    int period = Math.min(minutes, HOUR);
    int window = Math.min(minutes, 15);
    int from = place == Place.SERVICE ? 0 : window / 3;
    int size = place == Place.SERVICE ? window / 3 : window - from;
    int start = Math.floorMod((stack + job).hashCode(), size);
    int chosen =
        IntStream.concat(
                IntStream.range(0, size).map(step -> from + (start + step) % size),
                IntStream.range(from + size, period))
            .filter(first -> runs(first).noneMatch(taken::contains))
            .findFirst()
            .orElse(from + start);
    runs(chosen).forEach(taken::add);
    return chosen;
  }

  private IntStream runs(int first) {
    return IntStream.iterate(first, minute -> minute < HOUR, minute -> minute + minutes);
  }

  String cron(int minute) {
    if (minutes < HOUR) {
      return minute + "-59/" + minutes + " * * * *";
    }
    String hours = minutes == HOUR ? "*" : minutes == DAY ? "3" : "*/" + minutes / HOUR;
    return minute + " " + hours + " * * *";
  }

  /** The options of {@code restic forget}, unless the recipe's fit. */
  Optional<String> keep() {
    // Two days of a short interval would be hundreds of snapshots.
    String thinned =
        "--keep-within 6h --keep-hourly 48 --keep-daily 14 --keep-weekly 8 --keep-monthly 12";
    return node.get("keep")
        .map(Node::text)
        .or(() -> minutes < HOUR ? Optional.of(thinned) : Optional.empty());
  }

  /** The jobs that it replaces, by their names in the swarm. They are always this stack's. */
  String formerly(String stack) {
    return Forms.items(node, "formerly").stream()
        .map(BackupKey::serviceName)
        .map(name -> name.startsWith(stack + "_") ? name : stack + "_" + name)
        .collect(Collectors.joining(" "));
  }

  private static String serviceName(Node name) {
    if (!name.text().matches("[\\w-]{1,63}")) {
      throw new LoadException(name, "must be the name of a service, or a list of them");
    }
    return name.text();
  }

  /** Creates a mapping at the key's position. {@code pairs} alternates keys and texts. */
  Node mapping(String... pairs) {
    Node mapping = Node.at(node.file(), node.line());
    for (int i = 0; i < pairs.length; i += 2) {
      mapping.put(pairs[i], mapping.withText(pairs[i + 1]));
    }
    return mapping;
  }

  /** Returns the mapping at this path of a job, and creates what is missing of it. */
  Node section(Node job, String... path) {
    Node section = job;
    for (String name : path) {
      Node next = section.get(name).orElseGet(this::mapping);
      section.put(name, next);
      section = next;
    }
    return section;
  }
}
