package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "stack exec")
public final class ExecCommand extends ContainerCommand {
  @Option(names = "--index", paramLabel = "N")
  @Matches(regex = "[1-9]\\d{0,8}", expected = "a replica's number, from 1")
  Optional<Integer> index = Optional.empty();

  @Option(names = "--privileged")
  boolean privileged;

  @Override
  protected int run(Invocation call, StackApi api) {
    Failure.require(!command().isEmpty(), "stack exec needs a command after the service, like sh");
    List<String> docker =
        new ArrayList<>(
            List.of(
                "exec",
                "--interactive=" + readsInput(),
                "--tty=" + hasTty(call),
                "--detach=" + detach,
                "--privileged=" + privileged));
    takeVariables(call).forEach(entry -> docker.add("--env=" + entry));
    user.ifPresent(name -> docker.add("--user=" + name));
    workdir.ifPresent(dir -> docker.add("--workdir=" + dir));
    Service found = service(call, api);
    docker.add(choose(found, api.tasksOf(found.id().value())).fullName(found.name()));
    docker.addAll(command());
    return new DockerCli(call.caller(), api.connection()).run(docker);
  }

  /** A task that awaits its health check counts, too: that is when users want to look inside. */
  private Task choose(Service found, List<Task> tasks) {
    boolean bySlot = found.spec().isReplicated();
    return tasks.stream()
        .filter(task -> task.state() == TaskState.RUNNING || task.state() == TaskState.STARTING)
        .filter(task -> task.desiredState().isBefore(TaskState.SHUTDOWN))
        .filter(task -> !bySlot || index.isEmpty() || task.slot() == index.get())
        .sorted(
            Comparator.comparing((Task task) -> task.state() != TaskState.RUNNING)
                .thenComparingLong(Task::slot)
                .thenComparing(Task::createdAt))
        .skip(bySlot ? 0 : index.orElse(1) - 1)
        .findFirst()
        .orElseThrow(() ->
            new Failure(
                "%s%s is not running: see waggle explain, or start a new container with waggle stack run"
                    .formatted(service, index.map(slot -> "." + slot).orElse(""))));
  }
}
