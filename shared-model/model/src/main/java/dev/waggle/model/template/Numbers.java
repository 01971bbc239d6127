package dev.waggle.model.template;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Formats numbers for {@code printf}. Java's formatter rounds and pads differently. */
final class Numbers {
  private static final int DEFAULT_PRECISION = 6;
  private static final int FRACTION_BITS = 52;

  private Numbers() {}

  static String integer(long number, Verb verb) {
    if (verb.isAmong("cq")) {
      String glyph = Utf8.bytes(Utf8.isRune(number) ? (int) number : 0xfffd);
      return verb.padded(verb.letter() == 'c' ? glyph : Escapes.quoted(glyph, '\'', verb.has('+')));
    }
    if (verb.letter() == 'U') {
      return verb.padded(
          Escapes.codePoint(number, Math.max(4, verb.precision()), verb.has('#')), " ");
    }
    if (number == 0 && verb.precision() == 0) {
      return verb.padded("", " ");
    }
    int radix = verb.isAmong("xX") ? 16 : verb.isAmong("oO") ? 8 : verb.isAmong("b") ? 2 : 10;
    String sign = verb.sign(number < 0);
    int length =
        verb.precision() < 0 && verb.padsWithZeros()
            ? verb.width() - sign.length()
            : verb.precision();
    String digits = Verb.zeros(Long.toUnsignedString(number < 0 ? -number : number, radix), length);
    String prefix =
        switch (verb.has('#') ? radix : 10) {
          case 2 -> "0b";
          case 8 -> digits.startsWith("0") ? "" : "0";
          case 16 -> "0x";
          default -> "";
        };
    return verb.padded(
        sign + (verb.letter() == 'O' ? "0o" : "") + verb.cased(prefix + digits), " ");
  }

  /** Formats a finite float. A template cannot produce an infinity or a NaN. */
  static String real(double number, Verb verb) {
    double size = Math.abs(number);
    int decimals = verb.precision() < 0 ? DEFAULT_PRECISION : verb.precision();
    String digits =
        switch (verb.letter()) {
          case 'b' -> binary(size);
          case 'x', 'X' -> hexadecimal(size, verb.precision());
          case 'e', 'E' -> scientific(rounded(size, decimals + 1), decimals);
          case 'f', 'F' -> fixed(new BigDecimal(size), decimals);
          default -> general(size, verb.precision());
        };
    if (verb.has('#') && verb.letter() != 'b') {
      digits = withPoint(digits, verb.isAmong("gGx") ? decimals : 0);
    }
    String sign = verb.sign(Math.copySign(1, number) < 0);
    return verb.padded(
        sign
            + Verb.zeros(
                verb.cased(digits), verb.padsWithZeros() ? verb.width() - sign.length() : 0));
  }

  private static BigDecimal rounded(double size, int digits) {
    return new BigDecimal(size)
        .round(new MathContext(digits, RoundingMode.HALF_EVEN))
        .stripTrailingZeros();
  }

  /** Formats {@code %g}. Without a precision, uses the fewest digits that round-trip. */
  private static String general(double size, int precision) {
    int digits = Math.max(1, precision);
    while (precision < 0 && Double.parseDouble(rounded(size, digits).toString()) != size) {
      digits++;
    }
    BigDecimal number = rounded(size, digits);
    return exponent(number) < -4 || exponent(number) >= (precision < 0 ? DEFAULT_PRECISION : digits)
        ? scientific(number, number.precision() - 1)
        : number.toPlainString();
  }

  private static int exponent(BigDecimal number) {
    return number.precision() - number.scale() - 1;
  }

  private static String scientific(BigDecimal number, int decimals) {
    return fixed(number.movePointLeft(exponent(number)), decimals)
        + "e"
        + signed(exponent(number), 2);
  }

  /** Appends the zeros itself: a BigDecimal with a million of them takes seconds. */
  private static String fixed(BigDecimal number, int decimals) {
    int scale = Math.min(decimals, Math.max(1, number.scale()));
    return number.setScale(scale, RoundingMode.HALF_EVEN).toPlainString()
        + "0".repeat(decimals - scale);
  }

  private static String binary(double size) {
    int exponent = Math.max(Math.getExponent(size), Double.MIN_EXPONENT) - FRACTION_BITS;
    return (long) Math.scalb(size, -exponent) + "p" + signed(exponent, 1);
  }

  private static String hexadecimal(double size, int precision) {
    int shift = size < Double.MIN_NORMAL ? FRACTION_BITS : 0;
    int exponent = size == 0 ? 0 : Math.getExponent(Math.scalb(size, shift)) - shift;
    int bits = precision < 0 ? FRACTION_BITS : Math.min(FRACTION_BITS, 4 * precision);
    long mantissa = (long) Math.rint(Math.scalb(size, bits - exponent));
    int carry = (int) (mantissa >> (bits + 1));
    String digits = Long.toHexString(mantissa >> carry);
    String fraction = digits.substring(1).replaceFirst("0+$", "");
    fraction += "0".repeat(Math.max(0, precision - fraction.length()));
    return "0x"
        + digits.charAt(0)
        + (fraction.isEmpty() ? "" : "." + fraction)
        + "p"
        + signed(exponent + carry, 2);
  }

  /** Applies the flag {@code #}: forces a decimal point, and pads to the significant digits. */
  private static String withPoint(String number, int significant) {
    int mark = number.indexOf(number.startsWith("0x") ? 'p' : 'e');
    String head = mark < 0 ? number : number.substring(0, mark);
    int digitCount = Math.max(1, head.replace(".", "").replaceFirst("^0+", "").length());
    return head
        + (head.contains(".") ? "" : ".")
        + "0".repeat(Math.max(0, significant - digitCount))
        + number.substring(head.length());
  }

  private static String signed(int exponent, int digits) {
    return (exponent < 0 ? "-" : "+") + Verb.zeros(Integer.toString(Math.abs(exponent)), digits);
  }
}
