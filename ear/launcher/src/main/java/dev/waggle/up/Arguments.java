package dev.waggle.up;

import java.util.HashMap;
import java.util.Map;

/** Parses the {@code name=value} arguments that {@code bin/waggle} has validated. */
public final class Arguments {
  private Arguments() {}

  public static Map<String, String> settings(String[] arguments) {
    Map<String, String> settings = new HashMap<>();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("not name=value: " + argument);
      }
      settings.put(argument.substring(0, equals), argument.substring(equals + 1));
    }
    return settings;
  }
}
