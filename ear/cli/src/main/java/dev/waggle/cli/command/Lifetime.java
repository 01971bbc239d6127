package dev.waggle.cli.command;

import java.time.Duration;

/** The value of {@code --for}, such as {@code 12h} or {@code 90d}. */
public final class Lifetime {
  public static final String FORM = "[1-9]\\d{0,4}[smhd]";

  private Lifetime() {}

  public static Duration parse(String text) {
    return Duration.parse((text.endsWith("d") ? "P" : "PT") + text);
  }
}
