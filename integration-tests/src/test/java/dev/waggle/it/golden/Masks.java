package dev.waggle.it.golden;

import java.util.List;
import java.util.regex.Pattern;

/** Masks values that differ between runs. Malformed values do not match, so they show up. */
final class Masks {
  private record Mask(Pattern pattern, String by) {
    Mask(String regex, String by) {
      this(Pattern.compile(regex), by);
    }
  }

  private static final List<Mask> ALL =
      List.of(
          new Mask(
              "-----BEGIN CERTIFICATE-----\n[\\w+/=\n]+-----END CERTIFICATE-----", "<certificate>"),
          new Mask("SWMTKN-1-[a-z0-9]{50}-[a-z0-9]{25}", "<token>"),
          new Mask("SWMKEY-1-[\\w+/]{43}", "<unlock key>"),
          new Mask("MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE[\\w+/]{86}==", "<public key>"),
          new Mask("2\\d{3}-\\d\\d-\\d\\dT[\\d:]{8}(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)", "<time>"),
          new Mask("2\\d{3}-\\d\\d-\\d\\d [\\d:]{8}(\\.\\d+)? \\+0000 (utc|UTC)", "<time>"),
          new Mask("\\b[A-Z][a-z]{2} [ \\d]\\d \\d\\d:\\d\\d(?= )", "<time>"),
          new Mask("(?<='time': )\\d{10}\\b|(?<='timeNano': )\\d{19}\\b", "<time>"),
          new Mask("(?i)(less than a|about an?|\\d+) (second|minute|hour)s? ago", "<age>"),
          new Mask("\\b[0-9a-f]{64}\\b", "<digest>"),
          new Mask("\\b[a-z0-9]{25}\\b", "<id>"),
          // Twelve letters may be a word: a short id is recognized by its position.
          new Mask(
              "(?m)^[a-z0-9]{12}(?=$|  )|(?<=\\.)[a-z0-9]{12}(?=@)|(?<=: )[a-z0-9]{12}(?=>)",
              "<short id>"),
          new Mask("(?<=http://127\\.0\\.0\\.1:)\\d+", "<port>"),
          new Mask("\\b3[0-2]\\d{3}\\b", "<chosen port>"),
          new Mask("\\b10\\.0\\.\\d+\\.\\d+\\b(?!/8)", "<from the pool>"));

  private Masks() {}

  static String on(String text) {
    String result = text;
    for (Mask mask : ALL) {
      result = mask.pattern().matcher(result).replaceAll(mask.by());
    }
    return result;
  }
}
