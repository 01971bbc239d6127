package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.Build;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.Note;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inputs that a checkout lacks, and that the leader fills in. The client loads the files with
 * placeholders, to learn what it must send and build.
 */
record KeptValues(KeptNames names, List<Input> inputs) {
  /** A comment in a file of variables, and not empty as a secret. */
  private static final Payload FILE = Payload.owning("#".getBytes(StandardCharsets.UTF_8));

  private static final String MARK = "kept--";

  Optional<Payload> file(String path) {
    return inputs.contains(new Input(Input.Kind.FILE, path)) ? Optional.of(FILE) : Optional.empty();
  }

  Optional<String> variable(String name) {
    return inputs.contains(new Input(Input.Kind.VARIABLE, name))
        ? Optional.of(placeholder(name))
        : Optional.empty();
  }

  private static String placeholder(String variable) {
    return MARK + variable + "--";
  }

  /** A CI system gives an empty variable for a secret that it does not have. */
  void refuseBlanks(Map<String, String> shell) {
    List<String> blank =
        variables(inputs).stream()
            .filter(name -> "".equals(shell.get(name)) && !names.empty().contains(name))
            .toList();
    if (!blank.isEmpty()) {
      throw new Failure(
          "an empty value would replace the kept one of %s: unset it, or deploy without --keep"
              .formatted(Words.names(blank)));
    }
  }

  /**
   * A placeholder is no valid port or number, so errors are left to the leader. But it does not
   * build, does not learn of an input that cannot be read here, and cannot tell why a file has no
   * service.
   */
  LoadedStack excuse(LoadedStack loaded) {
    String advice = ". If it has a kept variable, set that in this command's environment";
    List<Note> errors =
        Stream.concat(
                loaded.missing().stream()
                    .filter(input -> !input.name().contains(MARK))
                    .map(KeptValues::neverDeployed),
                loaded.notes().stream()
                    .filter(
                        note -> note.isError() && note.key().matches("services\\..*\\.build\\..*"))
                    .map(note -> note.withMessage(Note.Level.ERROR, note.text() + advice)))
            .toList();
    return loaded.specs().services().isEmpty() && variables(loaded.missing()).isEmpty()
        ? loaded
        : loaded.withNotes(errors);
  }

  private static Note neverDeployed(Input input) {
    String text =
        input.kind() == Input.Kind.FILE
            ? "the file %s cannot be sent from here, and is not kept: provide it, or deploy once from where it is"
            : "the variable %s is not set here, and was never deployed: set it, or deploy once from where it is";
    return Note.info("")
        .withMessage(Note.Level.ERROR, text.formatted(Printable.line(input.name())));
  }

  /** Names what is kept, but for the variables that this shell has. */
  String describe(Map<String, String> shell) {
    List<String> used =
        inputs.stream()
            .filter(it -> it.kind() == Input.Kind.FILE || !shell.containsKey(it.name()))
            .map(it -> Printable.line(it.name()))
            .toList();
    return "Keeping from revision %s: %s"
        .formatted(
            names.revision(), used.isEmpty() ? "nothing is missing here" : String.join(", ", used));
  }

  /**
   * An argument without a value may have had one from {@code .env}, and no revision stores that.
   */
  void refuseInBuild(String service, Build build, Map<String, String> shell) {
    List<String> needed =
        Stream.concat(
                variables(inputs).stream().filter(name -> build.mentions(placeholder(name))),
                build.args().values().stream()
                    .filter(arg -> arg.in(shell).isEmpty())
                    .flatMap(arg -> arg.variable().stream()))
            .toList();
    if (!needed.isEmpty()) {
      throw new Failure(
          "the build of %s needs %s, and no kept value leaves the swarm: set that in this command's environment"
              .formatted(service, Words.names(needed)));
    }
  }

  private static List<String> variables(List<Input> all) {
    return all.stream().filter(it -> it.kind() == Input.Kind.VARIABLE).map(Input::name).toList();
  }
}
