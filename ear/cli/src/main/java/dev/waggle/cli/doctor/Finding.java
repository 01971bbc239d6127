package dev.waggle.cli.doctor;

import java.util.List;
import java.util.Optional;

/**
 * The result of one check.
 *
 * @param subject what was checked, or the name of another node
 * @param remedy shell commands that fix or investigate the problem
 * @param unanswered present if the check probed another machine's port and got no response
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
   * @param noRoute whether the kernel found no route to the machine
   */
  record Unanswered(String port, boolean noRoute) {}

  Finding(Level level, String subject, String text, List<String> remedy) {
    this(level, subject, text, remedy, Optional.empty());
  }

  Finding unansweredAt(String port, boolean noRoute) {
    return new Finding(level, subject, text, remedy, Optional.of(new Unanswered(port, noRoute)));
  }

  enum Level {
    OK,
    /** The check cannot run from this machine or as this user. Never shown as ok. */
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
}
