package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Failure;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.Build;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.Note;
import dev.waggle.model.values.Environments;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inputs that a checkout lacks, and that the leader fills in. The client loads the files with
 * placeholders, to learn what it must send and build.
 */
public record KeptValues(KeptNames names, List<Input> inputs) {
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

  /**
   * A placeholder is no valid port or number, so errors are left to the leader. But it does not
   * build, does not learn of an input that cannot be read here, and cannot tell why a file has no
   * service.
   */
  LoadedStack excuse(LoadedStack loaded, Environment environment) {
    String advice = ". If it has a kept variable, set that in this command's environment";
    List<Note> errors =
        Stream.concat(
                loaded.missing().stream()
                    .filter(input -> !input.name().contains(MARK))
                    .map(input -> neverDeployed(input, environment)),
                loaded.notes().stream()
                    .filter(
                        note -> note.isError() && note.key().matches("services\\..*\\.build\\..*"))
                    .map(note -> note.withMessage(Note.Level.ERROR, note.text() + advice)))
            .toList();
    return loaded.specs().services().isEmpty() && variables(loaded.missing()).isEmpty()
        ? loaded
        : loaded.withNotes(errors);
  }

  private static Note neverDeployed(Input input, Environment environment) {
    String name = input.kind() == Input.Kind.FILE ? environment.file(input.name()) : input.name();
    String text =
        input.kind() == Input.Kind.FILE
            ? "the file %s cannot be sent from here, and the stack does not have it: provide it, or deploy once from where it is"
            : "the variable %s is not set here, and the stack has no value for it: set it here, or with \"waggle stack env set\"";
    return Note.info("").withMessage(Note.Level.ERROR, text.formatted(Printable.line(name)));
  }

  /** A build runs here, and has only what is here. */
  public void refuseInBuild(String stack, String service, Build build, Map<String, String> shell) {
    List<String> needed =
        Stream.concat(
                variables(inputs).stream().filter(name -> build.mentions(placeholder(name))),
                build.args().values().stream()
                    .filter(arg -> arg.in(shell).isEmpty())
                    .flatMap(arg -> arg.variable().stream())
                    .filter(variables(inputs)::contains))
            .toList();
    if (!needed.isEmpty()) {
      throw new Failure(
          "the build of %s needs %s, which only the stack has: run \"waggle stack env pull %s\", or set that in this command's environment"
              .formatted(
                  service, Words.names(needed), Environments.option(stack, names.environment())));
    }
  }

  private static List<String> variables(List<Input> all) {
    return all.stream().filter(it -> it.kind() == Input.Kind.VARIABLE).map(Input::name).toList();
  }
}
