package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** The terminal at standard input. Java reaches it only through {@code stty}. */
public final class Tty {
  private Optional<String> saved = Optional.empty();

  /** Rows and columns, such as {@code 24 80}; empty if the terminal is gone. */
  public static String size() {
    return stty("size");
  }

  public synchronized void makeRaw() {
    saved = Optional.of(stty("-g"));
    stty("raw", "-echo", "-iexten");
  }

  public synchronized void hideInput() {
    saved = Optional.of(stty("-g"));
    stty("-echo");
  }

  public synchronized void restore() {
    saved.ifPresent(Tty::stty);
    saved = Optional.empty();
  }

  private static String stty(String... arguments) {
    ProcessBuilder stty = new ProcessBuilder("stty").redirectInput(ProcessBuilder.Redirect.INHERIT);
    stty.command().addAll(List.of(arguments));
    try (InputStream out = stty.start().getInputStream()) {
      return new String(out.readAllBytes(), UTF_8).strip();
    } catch (IOException _) {
      throw new Failure("a terminal needs the stty command: install it, or use -T");
    }
  }
}
