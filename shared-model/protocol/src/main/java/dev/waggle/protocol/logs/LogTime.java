package dev.waggle.protocol.logs;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The timestamps of log lines: nanoseconds since 1970, and Docker's text of a fixed width. */
public final class LogTime {
  private static final DateTimeFormatter TEXT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private LogTime() {}

  public static String text(long nanos) {
    return TEXT.format(Instant.EPOCH.plusNanos(nanos));
  }

  public static long nanos(Instant time) {
    return Duration.between(Instant.EPOCH, time).toNanos();
  }
}
