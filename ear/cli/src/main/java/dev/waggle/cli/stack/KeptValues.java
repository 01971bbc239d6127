package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.compose.LoadedStack;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The inputs that a checkout lacks, and that the leader fills in. The client loads the files with
 * placeholders, to learn what it must send and build.
 */
record KeptValues(long revision, List<Input> inputs) {
  /** A comment in a file of variables, and not empty as a secret. */
  private static final Payload FILE = Payload.owning("#".getBytes(StandardCharsets.UTF_8));

  Optional<Payload> file(String path) {
    return inputs.contains(new Input(Input.Kind.FILE, path)) ? Optional.of(FILE) : Optional.empty();
  }

  Optional<String> variable(String name) {
    return inputs.contains(new Input(Input.Kind.VARIABLE, name))
        ? Optional.of(placeholder(name))
        : Optional.empty();
  }

  private static String placeholder(String variable) {
    return "kept--" + variable + "--";
  }

  /**
   * A placeholder is no valid port or number, so errors are left to the leader. It would not refuse
   * a variable that nobody has, and cannot tell why a file has no service.
   */
  LoadedStack excuse(LoadedStack loaded) {
    List<String> missing = names(loaded.missing());
    if (loaded.specs().services().isEmpty() && missing.isEmpty()) {
      return loaded;
    }
    return loaded.withNotes(
        missing.stream()
            .map(
                name ->
                    Note.info("")
                        .withMessage(
                            Note.Level.ERROR,
                            "the variable %s is not set here, and was never deployed: set it, or deploy once from where it is"
                                .formatted(name)))
            .toList());
  }

  /** Names what is kept, but for the variables that this shell has. */
  String describe(Map<String, String> shell) {
    List<String> used =
        inputs.stream()
            .filter(it -> it.kind() == Input.Kind.FILE || !shell.containsKey(it.name()))
            .map(it -> Printable.line(it.name()))
            .toList();
    return "Keeping from revision %s: %s"
        .formatted(revision, used.isEmpty() ? "nothing is missing here" : String.join(", ", used));
  }

  void refuseInBuilds(LoadedStack loaded, Set<String> services) {
    loaded
        .builds()
        .forEach(
            (service, build) -> {
              List<String> used =
                  names(inputs).stream().filter(name -> build.mentions(placeholder(name))).toList();
              if (services.contains(service) && !used.isEmpty()) {
                throw new Failure(
                    "the build of %s needs %s, and no kept value leaves the swarm: set that here"
                        .formatted(service, Words.names(used)));
              }
            });
  }

  private static List<String> names(List<Input> all) {
    return all.stream().filter(it -> it.kind() == Input.Kind.VARIABLE).map(Input::name).toList();
  }
}
