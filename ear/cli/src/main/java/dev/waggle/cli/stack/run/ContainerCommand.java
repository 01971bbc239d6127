package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.StackCommand;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.object.Service;
import dev.waggle.model.values.Environments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What exec and run share. All words after the service belong to the container's command. */
public abstract class ContainerCommand extends StackCommand {
  @Mixin final StackChoice stack = new StackChoice();

  @Parameters(index = "0", paramLabel = "SERVICE")
  String service = "";

  @Parameters(index = "1..*", paramLabel = "COMMAND")
  List<String> words = new ArrayList<>();

  @Option(names = {"-T", "--no-tty", "--no-TTY"})
  boolean noTty;

  @Option(names = {"-t", "--tty"})
  Optional<Boolean> tty = Optional.empty();

  @Option(names = {"-i", "--interactive"})
  Optional<Boolean> interactive = Optional.empty();

  @Option(names = {"-d", "--detach"})
  boolean detach;

  @Option(names = "-e", paramLabel = "NAME[=VALUE]", descriptionKey = "variable")
  private List<String> env = new ArrayList<>();

  @Option(
      names = {"-u", "--user"},
      paramLabel = "USER")
  Optional<String> user = Optional.empty();

  @Option(
      names = {"-w", "--workdir"},
      paramLabel = "DIR")
  Optional<String> workdir = Optional.empty();

  public List<String> command() {
    return words.stream().skip(words.indexOf("--") == 0 ? 1 : 0).toList();
  }

  /** As in Docker, {@code --env} sets a variable, too. Call this before the stack is chosen. */
  List<String> takeVariables(Invocation call) {
    List<String> variables = new ArrayList<>(stack.env);
    stack.env.removeIf(word -> !word.matches(Environments.NAME));
    variables.removeAll(stack.env);
    for (String word : stack.env) {
      Failure.require(
          !call.caller().environment().containsKey(word),
          "--env %1$s may mean the shell's variable or an environment: write -e %1$s, or unset it"
              .formatted(word));
    }
    variables.addAll(env);
    return variables;
  }

  Service service(Invocation call, StackApi api) {
    return stack.services(call, api, List.of(service)).getFirst();
  }

  boolean readsInput() {
    return !detach && interactive.orElse(true);
  }

  /** Never with a pipe or a file, whose bytes a terminal would change. */
  boolean hasTty(Invocation call) {
    return readsInput()
        && !noTty
        && tty.orElse(true)
        && call.settings().keySet().containsAll(List.of("stdin", "stdout"));
  }
}
