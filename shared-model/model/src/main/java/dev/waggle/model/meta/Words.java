package dev.waggle.model.meta;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;

/** Counts, lists of names and units, as messages show them. */
public final class Words {
  private static final List<String> BYTES = List.of("B", "KB", "MB", "GB", "TB", "PB", "EB");
  private static final int SHIFT = 10;
  private static final double NANO = 1e9;
  private static final int MAX_NAMES = 3;
  private static final long EXACT_SECONDS = 90;
  private static final long EXACT_MINUTES = 90;
  private static final long EXACT_HOURS = 48;

  private Words() {}

  /** "512 MB", "7.7 GB": powers of 1024, as {@code --reserve-memory} reads them. */
  public static String bytes(long bytes) {
    return bytes(bytes, Math::rint);
  }

  public static String bytes(long bytes, DoubleUnaryOperator rounding) {
    int unit = unitOf(bytes);
    return inUnit(unit, bytes, rounding) + " " + BYTES.get(unit);
  }

  /** "3.1 of 8 GB", or "64 MB of 8 GB". */
  public static String bytesOf(long part, long whole) {
    int unit = unitOf(whole);
    boolean sameUnit = part == 0 || unitOf(part) == unit;
    return (sameUnit ? inUnit(unit, part, Math::rint) : bytes(part)) + " of " + bytes(whole);
  }

  /** "2.4", "0.25". */
  public static String cpus(long nanoCpus) {
    return round(nanoCpus / NANO, 1_000, Math::rint);
  }

  /** "0.15 of 0.67". */
  public static String cpusOf(long part, long whole) {
    return round(part / NANO, 100, Math::rint) + " of " + round(whole / NANO, 100, Math::rint);
  }

  /** "1 task", "3 tasks". */
  public static String count(long number, String noun) {
    return number + " " + plural(number, noun);
  }

  /** "1 task starts", "2 tasks start". */
  public static String count(long number, String noun, String one, String many) {
    return count(number, noun) + " " + form(number, one, many);
  }

  /** "task" or "tasks". */
  public static String plural(long number, String noun) {
    return form(number, noun, noun + "s");
  }

  /** The form that agrees with the number: "is" or "are". */
  public static String form(long number, String one, String many) {
    return number == 1 ? one : many;
  }

  /** "1 of 5 tasks waits", "2 of 5 tasks wait". */
  public static String of(long part, long whole, String noun, String one, String many) {
    return part + " of " + count(whole, noun) + " " + (part == 1 || whole == 1 ? one : many);
  }

  /** "a, b and c", or for longer lists "a, b and 5 others". A message must not fail for "none". */
  public static String names(List<String> names) {
    if (names.size() < 2) {
      return names.isEmpty() ? "none" : names.getFirst();
    }
    int first = Math.min(names.size(), MAX_NAMES) - 1;
    return String.join(", ", names.subList(0, first))
        + " and "
        + (names.size() <= MAX_NAMES ? names.get(first) : (names.size() - first) + " others");
  }

  /** Rounds a duration to a single unit: "45 s", "12 min", "3 days". */
  public static String roughly(Duration time) {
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

  /** "10 s", "500 ms". */
  public static String time(Duration time) {
    long millis = time.toMillis();
    return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
  }

  private static int unitOf(long bytes) {
    return bytes <= 0 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / SHIFT;
  }

  private static String inUnit(int unit, long bytes, DoubleUnaryOperator rounding) {
    double number = (double) bytes / (1L << (SHIFT * unit));
    return round(number, number < 100 ? 10 : 1, rounding);
  }

  /** Rounds to a multiple of {@code 1/parts}, and drops trailing zeros. */
  private static String round(double number, int parts, DoubleUnaryOperator rounding) {
    return String.format(Locale.ROOT, "%.3f", rounding.applyAsDouble(number * parts) / parts)
        .replaceFirst("\\.?0*$", "");
  }

  /**
   * Formats the author of a change, such as "anna (root @ NODE)". Only uid 0 gets a name: it is
   * root on every machine.
   *
   * @param wording rewrites the authenticated caller, such as "root @ NODE"
   */
  public static String actor(String by, UnaryOperator<String> wording) {
    String caller = wording.apply(Actor.authenticated(by).replaceFirst("^uid 0(?= |$)", "root"));
    Matcher person = Actor.NAMED.matcher(by);
    return person.find() ? person.group(1) + " (" + caller + ")" : caller;
  }
}
