package dev.waggle.manager.core.view.survey;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;

/** Numbers as people read them. */
public final class Units {
  private static final List<String> BYTES = List.of("B", "KB", "MB", "GB", "TB", "PB", "EB");
  private static final int SHIFT = 10;
  private static final int NANO = 9;

  private Units() {}

  /** "512 MB", "7.7 GB": powers of 1024, as {@code --reserve-memory} reads them. */
  public static String bytes(long bytes) {
    return bytes(bytes, RoundingMode.HALF_UP);
  }

  public static String bytes(long bytes, RoundingMode rounding) {
    int unit = unitOf(bytes);
    return in(unit, bytes, rounding) + " " + BYTES.get(unit);
  }

  /** "3.1 of 8 GB", or "64 MB of 8 GB". */
  public static String bytesOf(long part, long whole) {
    int unit = unitOf(whole);
    boolean alike = part == 0 || unitOf(part) == unit;
    return (alike ? in(unit, part, RoundingMode.HALF_UP) : bytes(part)) + " of " + bytes(whole);
  }

  /** "2.4", "0.25". */
  public static String cpus(long nanoCpus) {
    return plain(BigDecimal.valueOf(nanoCpus, NANO).setScale(3, RoundingMode.HALF_UP));
  }

  /** "1 task", "3 tasks". */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** "1 of 5 tasks waits", "2 of 5 tasks wait". */
  static String of(long part, long whole, String noun, String one, String many) {
    return part + " of " + count(whole, noun) + " " + (part == 1 || whole == 1 ? one : many);
  }

  /** "10 s", "500 ms". */
  public static String time(Duration time) {
    long millis = time.toMillis();
    return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
  }

  private static int unitOf(long bytes) {
    return bytes <= 0 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / SHIFT;
  }

  private static String in(int unit, long bytes, RoundingMode rounding) {
    long size = 1L << (SHIFT * unit);
    int decimals = bytes / size < 100 ? 1 : 0;
    return plain(BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(size), decimals, rounding));
  }

  private static String plain(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString();
  }
}
