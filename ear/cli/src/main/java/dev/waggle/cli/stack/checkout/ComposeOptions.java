package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.compose.LoadedStack;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.model.values.Environments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that say which Compose files to read, and how. */
public class ComposeOptions {
  @Parameters(arity = "0..1", paramLabel = "NAME")
  @Matches(regex = StackApi.NAME, expected = "a stack's name, like shop; a file follows -c")
  public Optional<String> name = Optional.empty();

  @Option(
      names = {"-c", "-f", "--file", "--compose-file"},
      paramLabel = "FILE")
  public List<String> files = new ArrayList<>();

  @Option(names = "--env", paramLabel = "NAME", descriptionKey = "environment")
  @Matches(regex = Environments.NAME, expected = Environments.EXPECTED)
  public Optional<String> environment = Optional.empty();

  @Option(names = "--env-file", paramLabel = "FILE")
  public List<String> envFiles = new ArrayList<>();

  @Option(names = "--profile", paramLabel = "NAME")
  public List<String> profiles = new ArrayList<>();

  @Option(names = "--dialect", paramLabel = "compose|docker")
  Optional<String> dialect = Optional.empty();

  @Option(names = "--strict")
  public boolean strict;

  @Option(names = "--build")
  public boolean build;

  public Dialect dialectOr(Dialect otherwise) {
    return dialect.flatMap(Dialect::fromApi).orElse(otherwise);
  }

  public List<Note> notes(LoadedStack loaded) {
    return loaded.notes().stream()
        .map(note ->
            note.text().equals(WrittenBind.NOT_COPIED)
                ? note.withMessage(
                    Note.Level.INFO,
                    "whether it is sent depends on the nodes: \"waggle stack plan\" tells")
                : note)
        .map(note -> strict ? note.strict() : note)
        .toList();
  }

  /** Prints the loader's notes, and fails if one is an error. */
  public void report(LoadedStack loaded, Terminal terminal) {
    terminal.printErr(notes(loaded));
    StackApi.requireNoError(notes(loaded));
  }
}
