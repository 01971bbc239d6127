package dev.waggle.cli.policy;

import dev.waggle.cli.command.Failure;
import dev.waggle.model.policy.GoDuration;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A setting of the swarm, as it is typed and shown. */
enum Setting {
  REBALANCE("rebalance", "Rebalance", "on", "move tasks to nodes that join or come back"),
  CLEANUP("cleanup", "Cleanup", "on", "remove pulled images that no service needs"),
  CLEANUP_AFTER("cleanup-after", "CleanupAfter", "48h", "how long such an image must be unused"),
  IPV6("ipv6", "IPv6", "on", "published ports answer on IPv6, too"),
  ENCRYPT("encrypt", "Encrypt", "on", "deploys create encrypted networks"),
  GRACE(
      "grace", "Grace", "90s", "how long a silent node keeps its tasks while its machine is alive");

  private static final Pattern DAYS = Pattern.compile("^(\\d{1,6})d");

  /** The API counts nanoseconds in 64 bits. */
  private static final Duration MAX_DURATION = Duration.ofNanos(Long.MAX_VALUE);

  /** The leader's settings. An older leader omits those that it does not have. */
  record Values(
      Optional<Boolean> rebalance,
      Optional<Boolean> cleanup,
      Optional<Duration> cleanupAfter,
      Optional<Boolean> ipv6,
      Optional<Boolean> encrypt,
      Optional<Duration> grace) {}

  final String word;
  final String field;
  final String meaning;
  final String example;

  Setting(String word, String field, String example, String meaning) {
    this.word = word;
    this.field = field;
    this.example = example;
    this.meaning = meaning;
  }

  static Setting byName(String name) {
    for (Setting setting : values()) {
      if (name.equalsIgnoreCase(setting.word) || name.equalsIgnoreCase(setting.field)) {
        return setting;
      }
    }
    String all = Stream.of(values()).map(one -> one.word).collect(Collectors.joining(", "));
    throw Failure.usage("unknown setting \"" + name + "\": there are " + all);
  }

  Optional<?> valueIn(Values values) {
    return switch (this) {
      case REBALANCE -> values.rebalance();
      case CLEANUP -> values.cleanup();
      case CLEANUP_AFTER -> values.cleanupAfter();
      case IPV6 -> values.ipv6();
      case ENCRYPT -> values.encrypt();
      case GRACE -> values.grace();
    };
  }

  /** Returns a Boolean or a Duration. The leader checks the range. */
  Object parse(String text) {
    boolean isSwitch = this != CLEANUP_AFTER && this != GRACE;
    String lower = text.toLowerCase(Locale.ROOT);
    Optional<?> value = isSwitch ? onOrOff(lower) : duration(lower);
    return value.orElseThrow(
        () ->
            Failure.usage(
                "%s needs %s, like %s=%s"
                    .formatted(word, isSwitch ? "on or off" : "a duration", word, example)));
  }

  private static Optional<Boolean> onOrOff(String text) {
    return switch (text) {
      case "on", "true" -> Optional.of(true);
      case "off", "false" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  private static Optional<Duration> duration(String text) {
    String inHours =
        DAYS.matcher(text).replaceFirst(days -> Long.parseLong(days.group(1)) * 24 + "h");
    return GoDuration.parse(inHours).filter(time -> time.compareTo(MAX_DURATION) <= 0);
  }

  /** Formats a value as the user would type it: {@code on}, {@code 7d}, {@code 90s}. */
  static String format(Object value) {
    if (!(value instanceof Duration time)) {
      return value.equals(true) ? "on" : "off";
    }
    if (time.toMillisPart() != 0) {
      return time.toMillis() + "ms";
    }
    if (time.toSecondsPart() != 0) {
      return time.toSeconds() + "s";
    }
    if (time.toMinutesPart() != 0) {
      return time.toMinutes() + "m";
    }
    return time.toHoursPart() != 0 ? time.toHours() + "h" : time.toDays() + "d";
  }
}
