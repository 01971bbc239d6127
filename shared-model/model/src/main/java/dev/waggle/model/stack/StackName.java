package dev.waggle.model.stack;

import java.util.Optional;
import java.util.regex.Pattern;

/** Validates stack names. They prefix service names, which are limited to 63 characters. */
public final class StackName {
  private static final Pattern FORM = Pattern.compile("[a-zA-Z0-9][\\w-]{0,60}");

  private StackName() {}

  /** Returns the error if the name is invalid. */
  public static Optional<String> fault(String name) {
    return FORM.matcher(name).matches()
        ? Optional.empty()
        : Optional.of(
            "invalid stack name: use up to 61 letters, digits, - and _, beginning with a letter or digit");
  }

  /** A service's or volume's name as the stack's file has it. */
  public static String shortName(String stack, String name) {
    return name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name;
  }
}
