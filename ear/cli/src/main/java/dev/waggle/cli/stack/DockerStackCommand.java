package dev.waggle.cli.stack;

import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Invocation;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that {@code docker stack} carries out, at the swarm that a deploy would reach. */
public abstract class DockerStackCommand extends StackCommand {
  @Spec CommandSpec model = CommandSpec.create();

  abstract List<String> stacks(Invocation call);

  /** The options that {@code docker} gets beyond the user's. */
  List<String> defaults(StackApi api, List<String> stacks) {
    return List.of();
  }

  @Override
  int run(Invocation call, StackApi api) {
    List<String> docker = new ArrayList<>(List.of(model.name().split(" ")));
    for (OptionSpec option : model.options()) {
      if (option.longestName().matches("--(format|filter|quiet|no-.*|detach)")) {
        option
            .originalStringValues()
            .forEach(value -> docker.add(option.longestName() + "=" + value));
      }
    }
    List<String> stacks = stacks(call);
    api.call("GET", Paths.SETTINGS, ""); // fails at Docker's own swarm, whose stacks are not meant
    docker.addAll(defaults(api, stacks));
    docker.addAll(stacks);
    return new DockerCli(call.caller(), api.connection()).run(docker);
  }

  @Command(name = "stack ls")
  public static class Ls extends DockerStackCommand {
    @Option(names = "--format", paramLabel = "FORMAT", descriptionKey = "template")
    String format = "";

    @Override
    List<String> stacks(Invocation call) {
      return List.of();
    }
  }

  @Command(name = "stack services")
  public static class Services extends Ls {
    @Mixin final StackChoice stack = new StackChoice();

    @Parameters(arity = "0..1", paramLabel = "NAME")
    Optional<String> name = Optional.empty();

    @Option(
        names = {"-f", "--filter"},
        paramLabel = "KEY=VALUE")
    List<String> filters = new ArrayList<>();

    @Option(
        names = {"-q", "--quiet"},
        descriptionKey = "ids")
    boolean quiet;

    @Override
    List<String> stacks(Invocation call) {
      return List.of(name.orElseGet(() -> stack.name(call)));
    }
  }

  @Command(name = "stack ps")
  public static final class Ps extends Services {
    private static final List<TaskState> CURRENT =
        List.of(TaskState.READY, TaskState.RUNNING, TaskState.COMPLETE);

    @Option(names = "--no-trunc")
    boolean noTrunc;

    @Option(names = "--no-resolve")
    boolean noResolve;

    @Override
    List<String> defaults(StackApi api, List<String> stacks) {
      List<String> options = new ArrayList<>();
      if (format.isEmpty() && !quiet) {
        options.add("--format=table {{.Name}}\\t{{.Node}}\\t{{.CurrentState}}\\t{{.Error}}");
      }
      // If all tasks have ended, their errors say more than "nothing found in stack".
      if (filters.isEmpty()
          && api.list("/tasks", "label", Labels.STACK + "=" + stacks.get(0), Task.class).stream()
              .anyMatch(task -> CURRENT.contains(task.desiredState()))) {
        CURRENT.forEach(state -> options.add("--filter=desired-state=" + state.apiName()));
      }
      return options;
    }
  }

  @Command(name = "stack rm")
  public static final class Rm extends DockerStackCommand {
    @Parameters(arity = "1..*", paramLabel = "NAME")
    List<String> names = new ArrayList<>();

    @Option(names = {"-d", "--detach"})
    boolean detach;

    @Override
    public Map<String, String> alternatives() {
      return Map.of("-v|--volumes", "use waggle stack down -v");
    }

    @Override
    List<String> stacks(Invocation call) {
      return names;
    }
  }
}
