package dev.waggle.cli.doctor;

import java.util.List;
import java.util.Optional;

/**
 * The result of one check.
 *
 * @param subject what was checked, or the name of another node
 * @param remedy lines to type
 * @param unanswered present if it is about another machine's port, from which nothing came back
 */
record Finding(
    Level level,
    String subject,
    String text,
    List<String> remedy,
    Optional<Unanswered> unanswered) {
  /**
   * A port that did not answer.
   *
   * @param noRoute whether the kernel found no way to its machine
   */
  record Unanswered(String port, boolean noRoute) {}

  Finding(Level level, String subject, String text, List<String> remedy) {
    this(level, subject, text, remedy, Optional.empty());
  }

  Finding unansweredAt(String port, boolean noRoute) {
    return new Finding(level, subject, text, remedy, Optional.of(new Unanswered(port, noRoute)));
  }

  /** How bad it is. */
  enum Level {
    OK,
    /** It cannot be checked from here. That is never shown as ok. */
    UNKNOWN,
    WARN,
    FAIL
  }

  static Finding ok(String subject, String text) {
    return new Finding(Level.OK, subject, text, List.of());
  }

  static Finding unknown(String subject, String text, String... remedy) {
    return new Finding(Level.UNKNOWN, subject, text, List.of(remedy));
  }

  static Finding warn(String subject, String text, String... remedy) {
    return new Finding(Level.WARN, subject, text, List.of(remedy));
  }

  static Finding fail(String subject, String text, String... remedy) {
    return new Finding(Level.FAIL, subject, text, List.of(remedy));
  }

  /** A word for a line to type: a shell reads it as it is. */
  static String quoted(Object word) {
    String text = word.toString();
    return text.matches("[\\w./:@%+=,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
