package dev.waggle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The source of a passphrase. It is never an argument, which every user of the machine can read.
 *
 * @param file has the passphrase as its first line; {@code -} for stdin, empty to prompt
 */
record Passphrase(Optional<String> file) {
  private static final int MAX_BYTES = 8192;
  private static final char UNDECODED = 0xFFFD;

  /** Prompts twice, because a typing error would make the new backup useless. */
  String readNew() {
    String chosen = read("Passphrase");
    if (file.isEmpty() && !chosen.equals(read("Passphrase again"))) {
      throw new Failure("the passphrases differ: try again");
    }
    return chosen;
  }

  String read(String prompt) {
    String text = file.isPresent() ? firstLine(file.get()) : readTerminal(prompt);
    if (text.isEmpty()) {
      throw new Failure("the passphrase is empty");
    }
    if (text.indexOf(UNDECODED) >= 0) {
      throw new Failure(
          "the passphrase is not text in UTF-8: for random bytes use their base64, and at a terminal a UTF-8 locale");
    }
    return text;
  }

  private static String firstLine(String name) {
    try (InputStream in = name.equals("-") ? System.in : Files.newInputStream(Path.of(name))) {
      return new String(in.readNBytes(MAX_BYTES), UTF_8).lines().findFirst().orElse("");
    } catch (IOException e) {
      throw Failure.of("cannot read " + name, e);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
  private static String readTerminal(String prompt) {
    Console terminal = System.console();
    char[] typed = terminal == null ? null : terminal.readPassword("%s: ", prompt);
    if (typed == null) {
      throw new Failure("no passphrase was typed at a terminal: use --passphrase-file FILE");
    }
    return new String(typed);
  }
}
