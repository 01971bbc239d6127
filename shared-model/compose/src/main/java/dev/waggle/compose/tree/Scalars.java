package dev.waggle.compose.tree;

import dev.waggle.compose.tree.Node.Kind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Infers the type of an unquoted YAML value and formats it, both as Go's YAML library does. */
final class Scalars {
  /** A longer number overflows a float, so it is read as text. */
  private static final int MAX_DIGITS = 400;

  private static final Pattern INTEGER =
      Pattern.compile("(?i)([-+]?)(?:0x([0-9a-f]+)|0o?([0-7]+)|0b([01]+)|(0|[1-9]\\d*))");
  private static final int[] RADIX = {16, 8, 2, 10};
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.\\d+|\\d++(\\.\\d*)?)([eE][-+]?\\d+)?");
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4})-(\\d\\d?)-(\\d\\d?)(?:([Tt]| +)(\\d\\d?):(\\d\\d?):(\\d\\d?)"
              + "(?:(\\.\\d{1,9})\\d*)?(Z|[-+]\\d\\d:\\d\\d)?)?");

  record Typed(Kind kind, String text) {}

  private Scalars() {}

  static Typed of(String raw) {
    return switch (raw) {
      case "", "~", "null", "Null", "NULL" -> new Typed(Kind.NULL, "");
      case "true", "True", "TRUE" -> new Typed(Kind.BOOLEAN, "true");
      case "false", "False", "FALSE" -> new Typed(Kind.BOOLEAN, "false");
      case ".nan", ".NaN", ".NAN" -> new Typed(Kind.FLOAT, "NaN");
      case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" -> new Typed(Kind.FLOAT, "+Inf");
      case "-.inf", "-.Inf", "-.INF" -> new Typed(Kind.FLOAT, "-Inf");
      default -> numeric(raw).orElseGet(() -> new Typed(Kind.TEXT, raw));
    };
  }

  private static Optional<Typed> numeric(String raw) {
    if (raw.length() > MAX_DIGITS || "+-.0123456789".indexOf(raw.charAt(0)) < 0) {
      return Optional.empty();
    }
    String digits = raw.replace("_", "");
    return integer(digits).or(() -> decimal(digits)).or(() -> time(raw));
  }

  private static Optional<Typed> integer(String digits) {
    Matcher match = INTEGER.matcher(digits);
    return IntStream.range(0, match.matches() ? RADIX.length : 0)
        .filter(form -> match.group(form + 2) != null)
        .mapToObj(form -> new BigInteger(match.group(1) + match.group(form + 2), RADIX[form]))
        .filter(value -> value.bitLength() <= (match.group(1).isEmpty() ? 64 : 63))
        .map(value -> new Typed(Kind.INTEGER, value.toString()))
        .findFirst();
  }

  private static Optional<Typed> decimal(String digits) {
    double value = FLOAT.matcher(digits).matches() ? Double.parseDouble(digits) : Double.NaN;
    if (!Double.isFinite(value)) {
      return Optional.empty();
    }
    BigDecimal shortest = BigDecimal.valueOf(Math.abs(value)).stripTrailingZeros();
    int exponent = shortest.precision() - shortest.scale() - 1;
    String text =
        exponent < -4 || exponent > 5
            ? String.format(Locale.ROOT, "%se%+03d", shortest.movePointLeft(exponent), exponent)
            : shortest.toPlainString();
    return Optional.of(new Typed(Kind.FLOAT, (digits.startsWith("-") ? "-" : "") + text));
  }

  private static Optional<Typed> time(String raw) {
    Matcher match = TIME.matcher(raw);
    if (!match.matches() || "T".equalsIgnoreCase(match.group(4)) == (match.group(9) == null)) {
      return Optional.empty();
    }
    int[] parts =
        IntStream.of(1, 2, 3, 5, 6, 7)
            .map(group -> match.group(group) == null ? 0 : Integer.parseInt(match.group(group)))
            .toArray();
    String fraction = Objects.toString(match.group(8), "").replaceFirst("\\.?0*$", "");
    String offset = Objects.toString(match.group(9), "Z").replace("Z", "+0000").replace(":", "");
    String zone = offset.endsWith("0000") ? "+0000 UTC" : offset + " " + offset;
    try {
      var time = LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5]);
      return Optional.of(
          new Typed(
              Kind.TIME, String.format(Locale.ROOT, "%tF %tT%s %s", time, time, fraction, zone)));
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }
}
