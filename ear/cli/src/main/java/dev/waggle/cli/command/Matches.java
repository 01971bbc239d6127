package dev.waggle.cli.command;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The syntax of an option's or argument's values. A paramLabel like {@code on|off} implies it. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Matches {
  String regex();

  /** Completes the error "--option needs ...". */
  String expected();
}
