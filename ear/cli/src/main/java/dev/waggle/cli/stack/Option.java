package dev.waggle.cli.stack;

import java.util.Locale;

/** The options of {@code waggle stack}. The name of each is that of its constant. */
enum Option {
  COMPOSE_FILE("config plan deploy", "FILE", "-c", "-f", "--file"),
  ENV_FILE("config plan deploy", "FILE"),
  PROFILE("config plan deploy", "NAME"),
  DIALECT("config plan deploy", "compose|docker"),
  STRICT("config plan deploy", Option.FLAG),
  FORMAT("config plan history", "text|yaml|json"),
  RULES("plan deploy", "1|2"),
  PRUNE("plan deploy", Option.FLAG),
  RESOLVE_IMAGE("plan deploy", "always|changed|never"),
  EXIT_CODE("plan", Option.FLAG),
  CHECK("deploy rollback", "CHECK"),
  MESSAGE("deploy rollback", "TEXT", "-m"),
  YES("deploy rollback", Option.FLAG, "-y"),
  QUIET("config deploy rollback", Option.FLAG, "-q"),
  DETACH("deploy rollback", Option.FLAG, "-d"),
  TIMEOUT("plan deploy rollback", "DURATION"),
  ROLLBACK_ON_FAILURE("deploy", Option.FLAG),
  DATA_DIR(Option.ALL, "DIR");

  static final String FLAG = "true|false";
  static final String ALL = "config plan deploy rollback history export";

  final String verbs;
  final String form;
  private final String aliases;

  Option(String verbs, String form, String... aliases) {
    this.verbs = verbs;
    this.form = form;
    this.aliases = " " + String.join(" ", aliases) + " ";
  }

  boolean isNamed(String word) {
    return word.equals("--" + name().toLowerCase(Locale.ROOT).replace('_', '-'))
        || aliases.contains(" " + word + " ");
  }

  boolean takes(String value) {
    return form.contains("|") ? value.matches(form) : !value.isEmpty() || this == MESSAGE;
  }
}
