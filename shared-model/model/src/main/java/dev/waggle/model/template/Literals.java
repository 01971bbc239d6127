package dev.waggle.model.template;

import dev.waggle.model.template.Value.Complex;
import dev.waggle.model.template.Value.GoInt;
import dev.waggle.model.template.Value.Real;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses Go's string, character and number literals, or throws IllegalArgumentException. */
final class Literals {
  private static final Pattern INTEGER =
      Pattern.compile("([+-]?)(?:(0[xob]|0(?=\\d)))?+([\\da-f]+)");
  private static final Pattern COMPLEX = Pattern.compile("(.*[^ep])([+-].*)i");
  private static final Pattern STRAY_UNDERSCORE = Pattern.compile("(?<![\\dob])_|_(?!\\d)");
  private static final Pattern STRAY_HEX_UNDERSCORE =
      Pattern.compile("(?<![\\da-fx])_|_(?![\\da-f])");

  private final String literal;
  private int at = 1;

  private Literals(String literal) {
    this.literal = literal;
  }

  /**
   * @param literal with its quotes
   */
  static String string(String literal) {
    int end = literal.length() - 1;
    if (literal.startsWith("`")) {
      return literal.substring(1, end).replace("\r", "");
    }
    Literals reader = new Literals(literal);
    StringBuilder bytes = new StringBuilder();
    while (reader.at < end) {
      boolean isByte =
          literal.charAt(reader.at) == '\\'
              && Character.toLowerCase(literal.charAt(reader.at + 1)) != 'u';
      int next = reader.next();
      if (isByte || next < 0x80) {
        bytes.append((char) next);
      } else {
        bytes.append(Utf8.bytes(next));
      }
    }
    return bytes.toString();
  }

  static Value character(String literal) {
    require(literal.length() > 2);
    Literals reader = new Literals(literal);
    int rune = reader.next();
    if (reader.at != literal.length() - 1) {
      throw new IllegalArgumentException("malformed character constant: " + literal);
    }
    return new GoInt(rune);
  }

  private int next() {
    int rune = Utf8.runeAt(literal, at);
    at = Utf8.after(literal, at);
    if (rune != '\\') {
      return rune == Utf8.INVALID ? 0xfffd : rune;
    }
    char letter = literal.charAt(at++);
    return switch (letter) {
      case 'x' -> digits(2, 16);
      case 'u' -> digits(4, 16);
      case 'U' -> digits(8, 16);
      case '0', '1', '2', '3' -> (letter - '0') * 64 + digits(2, 8);
      default -> {
        int control = Escapes.LETTERS.indexOf(letter);
        require(control >= 0 || letter == '\\' || letter == literal.charAt(0));
        yield control >= 0 ? Escapes.CONTROLS.charAt(control) : letter;
      }
    };
  }

  /** Reads an escape's digits. Needs no bounds check, because the closing quote is not a digit. */
  private int digits(int count, int radix) {
    long number = 0;
    for (int n = 0; n < count; n++) {
      int digit = Character.digit(literal.charAt(at++), radix);
      require(digit >= 0);
      number = number * radix + digit;
    }
    require(Utf8.isRune(number));
    return (int) number;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("invalid syntax");
    }
  }

  /** Empty for a number that fits only Go's uint64, which fails when it is evaluated. */
  static Optional<Value> number(String literal) {
    String lower = literal.toLowerCase(Locale.ROOT);
    String plain = lower.replace("_", "");
    if ((lower.contains("x") ? STRAY_HEX_UNDERSCORE : STRAY_UNDERSCORE).matcher(lower).find()) {
      throw illegal(literal);
    }
    try {
      return parse(plain);
    } catch (NumberFormatException e) {
      throw plain.matches("[+-]?\\d+")
          ? new IllegalArgumentException("integer overflow: " + Escapes.quoted(literal), e)
          : illegal(literal);
    }
  }

  private static IllegalArgumentException illegal(String literal) {
    return new IllegalArgumentException("illegal number syntax: " + Escapes.quoted(literal));
  }

  private static Optional<Value> parse(String plain) {
    if (plain.endsWith("i")) {
      Matcher sum = COMPLEX.matcher(plain);
      return Optional.of(
          sum.matches()
              ? new Complex(real(sum.group(1)), real(sum.group(2)))
              : new Complex(0, real(plain.substring(0, plain.length() - 1))));
    }
    Matcher integer = INTEGER.matcher(plain);
    if (!integer.matches() || (plain.contains("e") && !plain.contains("x"))) {
      return Optional.of(new Real(real(plain)));
    }
    int radix =
        switch (String.valueOf(integer.group(2))) {
          case "0x" -> 16;
          case "0o", "0" -> 8;
          case "0b" -> 2;
          default -> 10;
        };
    String sign = integer.group(1);
    if (sign.isEmpty() && Long.parseUnsignedLong(integer.group(3), radix) < 0) {
      return Optional.empty();
    }
    long number = Long.parseLong(sign + integer.group(3), radix);
    // After a sign, Go mistakes the hexadecimal digit e for an exponent.
    return Optional.of(
        !sign.isEmpty() && plain.contains("e") ? new Real((double) number) : new GoInt(number));
  }

  private static double real(String plain) {
    double number = Double.parseDouble(plain);
    if (Double.isInfinite(number)) {
      throw new NumberFormatException();
    }
    return number;
  }
}
