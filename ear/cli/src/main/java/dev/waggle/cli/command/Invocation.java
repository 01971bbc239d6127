package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.up.Arguments;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the script passes to a command that runs on any machine. */
public record Invocation(
    Map<String, String> settings, List<String> words, Caller caller, Terminal terminal) {
  /** Takes the script's settings, then {@code --} and the words that the user typed. */
  public static Invocation of(String[] arguments) {
    List<String> words = List.of(arguments);
    int end = words.indexOf("--");
    Map<String, String> settings = Arguments.settings(Arrays.copyOf(arguments, end));
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.compute("LC_ALL", (name, ours) -> settings.get(name));
    Terminal terminal =
        new Terminal(
            System.in,
            new PrintStream(System.out, true, UTF_8),
            new PrintStream(System.err, true, UTF_8),
            settings.containsKey("attended"),
            settings.containsKey("coloured"));
    // As for Docker's tools, the working directory keeps the links by which it was entered.
    Caller caller =
        new Caller(
            Path.of(settings.getOrDefault("directory", "")).toAbsolutePath(),
            environment,
            Path.of(settings.getOrDefault("node", "")),
            "docker");
    return new Invocation(settings, words.subList(end + 1, words.size()), caller, terminal);
  }
}
