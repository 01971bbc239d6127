package dev.waggle.cli.command;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The form of an option's or argument's values. A label such as {@code on|off} needs none. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Matches {
  String regex();

  /** Completes the error "--option needs ...". */
  String expected();
}
