package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.values.Environments;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Stops and removes a stack, and with {@code -v} its volumes, values and kept logs. It can be
 * repeated at any step.
 */
@Command(name = "stack down")
public final class DownCommand extends StackCommand.WithTimeout {
  /** Services first, because they use the others. */
  private static final List<String> KINDS = List.of("service", "secret", "config", "network");

  /** Networks have {@code Id} and {@code Name}, the others {@code ID} and {@code Spec.Name}. */
  private record Listed(String id, String name, Optional<Listed> spec) {}

  @Mixin final StackChoice stack = new StackChoice();

  @Option(names = {"-v", "--volumes"})
  boolean volumes;

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Option(names = "--remove-orphans")
  boolean orphans;

  @Option(names = "--use-data", paramLabel = "NAMES", descriptionKey = "lose-files")
  List<String> useData = new ArrayList<>();

  @Override
  protected int run(Invocation call, StackApi api) {
    Terminal terminal = call.terminal();
    String name = stack.name(call, api);
    api.call("GET", Paths.SETTINGS, ""); // fails at Docker's own swarm, whose stacks are not meant
    List<Service> services = api.servicesOf(name);
    Optional<KeptNames> kept = volumes ? api.defaults(name).kept() : Optional.empty();
    int values = kept.isPresent() ? api.values(name).size() : 0;
    Optional<StackVolumes> doomed =
        volumes
            ? Optional.of(StackVolumes.find(stack, services, values > 0, call, api))
            : Optional.empty();
    doomed.ifPresent(found ->
        found.confirm(
            terminal,
            values,
            Environments.option(name, values == 0 ? "" : kept.orElseThrow().environment()),
            yes));
    int exit = new Switches(name, api, terminal, useData).stop(services);
    boolean found = false;
    for (String kind : KINDS) {
      for (Listed one :
          api.list("/" + kind + "s", "label", Labels.STACK + "=" + name, Listed.class)) {
        found = true;
        remove(api, terminal, kind, one);
      }
      if (kind.equals("service") && volumes) {
        api.deleteKept(name, "logs"); // after the services, so that no later task keeps its log
        terminal.print("Removed the kept logs.");
      }
      if (kind.equals("service") && exit == Exit.DONE) {
        awaitRuns(api, services);
      }
    }
    if (values > 0) {
      api.deleteKept(name, "values");
      terminal.print("Removed " + Words.count(values, "value") + ".");
    } else if (!found) {
      terminal.printErr("there is no stack " + name + " to remove");
    }
    return Math.max(exit, doomed.map(all -> all.delete(api, terminal)).orElse(Exit.DONE));
  }

  /** What another stack or a container uses stays, as under Compose. */
  private static void remove(StackApi api, Terminal terminal, String kind, Listed one) {
    String shown = kind + " " + one.spec().orElse(one).name();
    Optional<String> refusal = api.delete("/" + kind + "s/" + one.id());
    if (refusal.isEmpty()) {
      terminal.print("Removed " + shown + ".");
    } else if (kind.equals("service")) {
      throw new Failure(refusal.get());
    } else {
      terminal.printErr(shown + " stays: " + refusal.get());
    }
  }

  /** A one-off run is not stopped, but removed. */
  private static void awaitRuns(StackApi api, List<Service> services) {
    Set<ServiceId> ids = services.stream().map(Service::id).collect(Collectors.toSet());
    while (api.list("/tasks", "desired-state", "remove", Task.class).stream()
        .filter(task -> task.serviceId().filter(ids::contains).isPresent())
        .anyMatch(task -> task.state() == TaskState.RUNNING)) {
      if (!api.awaitNextPoll()) {
        throw new Failure(Exit.UNKNOWN, "timed out, and a task still runs: run this again");
      }
    }
  }
}
