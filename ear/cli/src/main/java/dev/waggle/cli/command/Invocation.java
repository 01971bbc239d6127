package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One run of the command line.
 *
 * @param settings what only the start script knows, such as its own path
 * @param words what the user typed after {@code waggle}
 */
public record Invocation(
    Map<String, String> settings, List<String> words, Caller caller, Terminal terminal) {
  private static final String SYSTEM_DATA = "/var/lib/waggle";

  /** Takes the script's settings, then {@code --} and the words that the user typed. */
  public static Invocation of(String[] arguments) {
    List<String> words = List.of(arguments);
    int end = words.indexOf("--");
    Map<String, String> settings = new HashMap<>();
    for (String setting : words.subList(0, end)) {
      String[] parts = setting.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.compute("LC_ALL", (name, _) -> settings.get(name));

    // Use the shell's working directory, which keeps symlinks, as Docker's tools do.
    Caller caller =
        new Caller(
            settings.getOrDefault("directory", ""),
            environment,
            settings.getOrDefault("node", SYSTEM_DATA),
            Path.of(SYSTEM_DATA),
            "docker");
    boolean toTerminal = settings.containsKey("stdout");
    // Some CI systems give a job a terminal, at which nobody answers.
    boolean interactive =
        toTerminal && settings.containsKey("stdin") && caller.setting("CI").isEmpty();
    boolean coloured =
        toTerminal && caller.hasAnsiTerminal() && caller.setting("NO_COLOR").isEmpty();
    PrintStream out = new PrintStream(System.out, true, UTF_8);
    PrintStream err = new PrintStream(System.err, true, UTF_8);
    Terminal terminal = new Terminal(System.in, out, err, interactive, coloured);
    return new Invocation(settings, words.subList(end + 1, words.size()), caller, terminal);
  }

  /** The path of {@code bin/waggle}. Fails in the client archive, which has no server. */
  public Path requireServer() {
    if (!settings.containsKey("script")) {
      throw new Failure(
          "this command needs the server, and this is only the client: install the package or the full archive");
    }
    return Path.of(settings.get("script"));
  }
}
