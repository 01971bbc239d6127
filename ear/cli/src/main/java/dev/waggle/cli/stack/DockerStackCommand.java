package dev.waggle.cli.stack;

import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.List;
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

  abstract List<String> stacks(Invocation call, StackApi api);

  /** The options that {@code docker} gets beyond the user's. */
  List<String> defaults(StackApi api, List<String> stacks) {
    return List.of();
  }

  /** What {@code docker}'s output does not tell. */
  List<String> remarks(StackApi api, List<String> stacks) {
    return List.of();
  }

  @Override
  protected int run(Invocation call, StackApi api) {
    List<String> docker = new ArrayList<>(List.of(model.name().split(" ")));
    for (OptionSpec option : model.options()) {
      if (option.longestName().matches("--(format|filter|quiet|no-.*|detach)")) {
        option
            .originalStringValues()
            .forEach(value -> docker.add(option.longestName() + "=" + value));
      }
    }
    List<String> stacks = stacks(call, api);
    api.requireWaggle();
    docker.addAll(defaults(api, stacks));
    docker.addAll(stacks);
    int status = new DockerCli(call.caller(), api.connection()).run(docker);
    remarks(api, stacks).forEach(call.terminal()::printErr);
    return status;
  }

  @Command(name = "stack ls")
  public static class Ls extends DockerStackCommand {
    @Option(names = "--format", paramLabel = "FORMAT", descriptionKey = "template")
    String format = "";

    @Override
    List<String> stacks(Invocation call, StackApi api) {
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
    List<String> stacks(Invocation call, StackApi api) {
      return List.of(stack.name(call, api, name));
    }
  }

  @Command(name = "stack ps")
  public static final class Ps extends Services {
    private static final List<TaskState> CURRENT =
        List.of(TaskState.READY, TaskState.RUNNING, TaskState.COMPLETE);

    /** The one service that is meant, by its full name. */
    private Optional<String> service = Optional.empty();

    @Option(names = "--no-trunc")
    boolean noTrunc;

    @Option(names = "--no-resolve")
    boolean noResolve;

    /** As in Compose, "ps web" lists a service, unless a stack has that name. */
    @Override
    List<String> stacks(Invocation call, StackApi api) {
      if (name.filter(word -> word.matches(StackApi.PATH_SAFE) && api.status(word).isEmpty())
          .isPresent()) {
        Optional<String> own =
            stack.environment().isPresent()
                ? Optional.of(stack.name(call, api))
                : stack.stack.or(() -> StackChoice.ofProject(call));
        service =
            own.map(one -> one + "_" + name.get())
                .filter(full -> StackChoice.exists(api.connection(), full));
        if (service.isPresent()) {
          return List.of(own.orElseThrow());
        }
      }
      return super.stacks(call, api);
    }

    private boolean isTable() {
      return format.isEmpty() && !quiet;
    }

    @Override
    List<String> defaults(StackApi api, List<String> stacks) {
      List<String> options = new ArrayList<>();
      if (isTable()) {
        options.add("--no-trunc"); // or docker cuts the errors
        options.add(
            "--format=table "
                + (noTrunc ? "{{.Name}}.{{.ID}}" : "{{.Name}}")
                + "\\t{{.Node}}\\t{{.CurrentState}}\\t{{.Error}}");
      }
      service.ifPresent(full -> options.add("--filter=service=" + full));
      // If all tasks have ended, their errors say more than "nothing found in stack".
      if (filters.isEmpty()
          && service.map(api::tasksOf).orElseGet(() -> tasksOf(api, stacks.getFirst())).stream()
              .anyMatch(task -> CURRENT.contains(task.desiredState()))) {
        CURRENT.forEach(state -> options.add("--filter=desired-state=" + state.apiName()));
      }
      return options;
    }

    private static List<Task> tasksOf(StackApi api, String stack) {
      return api.list("/tasks", "label", Labels.STACK + "=" + stack, Task.class);
    }

    @Override
    List<String> remarks(StackApi api, List<String> stacks) {
      String stack = stacks.getFirst();
      if (!isTable() || !filters.isEmpty() || !stack.matches(StackApi.PATH_SAFE)) {
        return List.of();
      }
      return api.status(stack).stream()
          .flatMap(status -> status.services().stream())
          .filter(part -> service.orElse(part.name()).equals(part.name()))
          .flatMap(part -> remark(api, part).map(text -> part.name() + ": " + text).stream())
          .toList();
    }

    /** The current task of a crash loop has no error, and may even run. */
    private static Optional<String> remark(StackApi api, StackStatus.Part part) {
      if (part.has(Reason.RUN_FAILED)) { // a failed run leaves no current task
        return Optional.of(part.text() + ". See waggle explain " + part.name());
      }
      if (part.state() == Rollout.CONVERGED && !part.has(Reason.STOPPED)) {
        return Optional.empty();
      }
      return Optional.of(part.text())
          .filter(text -> !text.isEmpty())
          .map(text -> crashLoop(api, part.name()).orElse(text));
    }

    /** The status of a paused update has only its first failure. */
    private static Optional<String> crashLoop(StackApi api, String service) {
      record Failing(long failures) {}
      record Report(Optional<String> why, Optional<Failing> failing) {}
      return api.tryGet(Paths.EXPLAIN_SERVICE.replace("{id}", service))
          .map(json -> EngineJson.api().fromJson(json, Report.class))
          .filter(report -> report.failing().isPresent())
          .flatMap(Report::why);
    }
  }

  @Command(name = "stack rm")
  public static final class Rm extends DockerStackCommand {
    @Parameters(paramLabel = "NAME")
    List<String> names = new ArrayList<>();

    @Option(names = {"-d", "--detach"})
    boolean detach;

    @Override
    List<String> stacks(Invocation call, StackApi api) {
      // Compose's rm removes only ended containers, so that habit must not find the stack.
      if (names.isEmpty()) {
        throw Failure.usage(
            "stack rm removes a whole stack, so it needs the name: waggle stack rm "
                + StackChoice.ofProject(call).orElse("NAME")
                + ". Ended containers are removed without it");
      }
      return names;
    }
  }
}
