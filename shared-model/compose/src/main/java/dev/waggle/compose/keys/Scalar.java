package dev.waggle.compose.keys;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.validation.ImageReference;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The scalar types. Each also accepts a string, because variables expand to strings. */
public enum Scalar implements KeyType {
  TEXT("a text; put it in quotes if it has a colon and a space"),
  NAME("a name of at most 255 characters"),
  IMAGE("an image such as registry.example.com/app:1.2, with its name in lower case"),
  CONSTRAINT("a constraint with == or !=, such as node.role==worker"),
  FLAG("true or false"),
  INTEGER("a whole number"),
  COUNT("a whole number, 0 or more"),
  RATIO("a number from 0 to 1"),
  CPUS("a number of CPUs such as 0.5, at least 0.001"),
  BYTES("a size such as 512m"),
  MEMORY("a size such as 512m, at least 4m"),
  DURATION("a duration with units, such as 1m30s"),
  MODE("a file mode such as 0440"),
  PORTS("a port up to 65535, or a range such as 8000-8009");

  public static final int MAX_NAME_LENGTH = 255;

  private static final String NUMBER = "(\\d+\\.?\\d*|\\.\\d+)";
  private static final Pattern DECIMAL = Pattern.compile("[-+]?" + NUMBER + "(e[-+]?\\d\\d?)?");
  private static final Pattern SIZE = Pattern.compile(NUMBER + " ?(?:([kmgtp])(?:i?b)?|b?)");
  private static final Pattern TIME = Pattern.compile(NUMBER + "([nuµμm]?s|m|h)");
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");

  public final String expected;

  Scalar(String expected) {
    this.expected = expected;
  }

  /** Returns the value in the API's representation, or empty if it is invalid. */
  public Optional<?> parse(Node node) {
    String text =
        node.text().length() > MAX_NAME_LENGTH ? "" : node.text().toLowerCase(Locale.ROOT);
    Optional<String> raw = Optional.of(node.raw());
    return switch (this) {
      case TEXT -> raw;
      case NAME -> raw.filter(name -> name.length() <= MAX_NAME_LENGTH);
      case IMAGE -> raw.filter(ImageReference::isWellFormed);
      case CONSTRAINT -> raw.filter(one -> ConstraintParser.fault(one).isEmpty());
      case FLAG ->
          Optional.of(text.matches("true|yes|y|on"))
              .filter(on -> on || text.matches("false|no|n|off"));
      case INTEGER -> decimal(text).flatMap(Scalar::toLong);
      case COUNT -> decimal(text).flatMap(Scalar::toLong).filter(count -> count >= 0);
      // Docker stores the ratio as a 32-bit float.
      case RATIO ->
          decimal(text)
              .map(ratio -> Double.valueOf(Float.toString(ratio.floatValue())))
              .filter(ratio -> ratio >= 0 && ratio <= 1);
      case CPUS ->
          decimal(text)
              .flatMap(cpus -> toLong(cpus.movePointRight(9)))
              .filter(nanos -> nanos == 0 || nanos >= 1_000_000);
      case BYTES -> bytes(text);
      case MEMORY -> bytes(text).filter(bytes -> bytes == 0 || bytes >= 4 << 20);
      case DURATION -> nanos(text);
      case MODE ->
          (node.kind() == Node.Kind.TEXT ? octal(text) : decimal(text).flatMap(Scalar::toLong))
              .filter(mode -> mode >= 0 && mode < 1L << 32);
      case PORTS -> raw.filter(ports -> range(ports).isPresent());
    };
  }

  public record Range(long first, long size) {}

  public static Optional<Range> range(String text) {
    Matcher range = RANGE.matcher(text);
    if (!range.matches()) {
      return Optional.empty();
    }
    long first = Long.parseLong(range.group(1));
    long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
    return first <= last && last <= 65_535
        ? Optional.of(new Range(first, last - first + 1))
        : Optional.empty();
  }

  private static Optional<Long> octal(String text) {
    return Optional.of(text.replaceFirst("^0o", ""))
        .filter(digits -> digits.matches("[0-7]{1,11}"))
        .map(digits -> Long.parseLong(digits, 8));
  }

  private static Optional<BigDecimal> decimal(String text) {
    return Optional.of(text).filter(DECIMAL.asMatchPredicate()).map(BigDecimal::new);
  }

  private static Optional<Long> toLong(BigDecimal number) {
    return Optional.of(number.longValue()).filter(n -> number.compareTo(new BigDecimal(n)) == 0);
  }

  private static Optional<Long> bytes(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return Optional.empty();
    }
    int unit = size.group(2) == null ? 0 : "kmgtp".indexOf(size.group(2)) + 1;
    return Optional.of((long) Math.scalb(Double.parseDouble(size.group(1)), 10 * unit))
        .filter(bytes -> bytes < Long.MAX_VALUE);
  }

  private static Optional<Long> nanos(String text) {
    Matcher part = TIME.matcher(text);
    BigDecimal sum = BigDecimal.ZERO;
    while (part.find()) {
      long unit =
          switch (part.group(2)) {
            case "h" -> 3_600_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "s" -> 1_000_000_000;
            case "ms" -> 1_000_000;
            case "ns" -> 1;
            default -> 1_000;
          };
      sum = sum.add(new BigDecimal(part.group(1)).multiply(new BigDecimal(unit)));
    }
    boolean valid = text.equals("0") || (!text.isEmpty() && part.replaceAll("").isEmpty());
    return valid ? toLong(sum) : Optional.empty();
  }
}
