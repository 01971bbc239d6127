package dev.waggle.cli.policy;

import dev.waggle.cli.command.Failure;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.ByteSize;
import dev.waggle.model.policy.GoDuration;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A setting of the swarm, as it is typed and shown. */
enum Setting {
  REBALANCE("rebalance", "Rebalance", "on", "move tasks to nodes that join or come back"),
  CLEANUP("cleanup", "Cleanup", "on", "remove pulled images that no service needs"),
  CLEANUP_AFTER("cleanup-after", "CleanupAfter", "48h", "how long such an image must be unused"),
  IPV6("ipv6", "IPv6", "on", "published ports answer on IPv6, too"),
  ENCRYPT("encrypt", "Encrypt", "on", "deploys create encrypted networks"),
  KEEP_LOGS("keep-logs", "KeepLogs", "on", "nodes keep the logs of removed tasks"),
  LOGS_MAX_AGE("logs-max-age", "LogsMaxAge", "30d", "how long they keep them"),
  LOGS_MAX_SIZE("logs-max-size", "LogsMaxSize", "5GB", "how much of them a node keeps"),
  GRACE(
      "grace", "Grace", "90s", "how long a silent node keeps its tasks while its machine is alive");

  /** The API counts nanoseconds in 64 bits. */
  private static final Duration MAX_DURATION = Duration.ofNanos(Long.MAX_VALUE);

  /** The leader's settings. */
  record Values(
      boolean rebalance,
      boolean cleanup,
      Duration cleanupAfter,
      boolean ipv6,
      boolean encrypt,
      boolean keepLogs,
      Duration logsMaxAge,
      long logsMaxSize,
      Duration grace) {}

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

  Object valueIn(Values values) {
    return switch (this) {
      case REBALANCE -> values.rebalance();
      case CLEANUP -> values.cleanup();
      case CLEANUP_AFTER -> values.cleanupAfter();
      case IPV6 -> values.ipv6();
      case ENCRYPT -> values.encrypt();
      case KEEP_LOGS -> values.keepLogs();
      case LOGS_MAX_AGE -> values.logsMaxAge();
      case LOGS_MAX_SIZE -> values.logsMaxSize();
      case GRACE -> values.grace();
    };
  }

  /** Returns a Boolean, a Duration or a number of bytes. The leader checks the range. */
  Object parse(String text) {
    return switch (this) {
      case CLEANUP_AFTER, GRACE, LOGS_MAX_AGE ->
          required(
              GoDuration.withDays(text).filter(time -> time.compareTo(MAX_DURATION) <= 0),
              "a duration");
      case LOGS_MAX_SIZE -> required(ByteSize.parse(text), "a size");
      default -> required(onOrOff(text.toLowerCase(Locale.ROOT)), "on or off");
    };
  }

  private Object required(Optional<?> value, String kind) {
    return value.orElseThrow(
        () -> Failure.usage("%s needs %s, like %s=%s".formatted(word, kind, word, example)));
  }

  private static Optional<Boolean> onOrOff(String text) {
    return switch (text) {
      case "on", "true" -> Optional.of(true);
      case "off", "false" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Formats a value as the user would type it: {@code on}, {@code 7d}, {@code 90s}. */
  static String format(Object value) {
    if (value instanceof Long bytes) {
      return Words.bytes(bytes).replace(" ", "");
    }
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
