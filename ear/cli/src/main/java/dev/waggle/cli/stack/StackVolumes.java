package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.volume.RemoveCommand;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.api.VolumeListing.Copy;
import dev.waggle.model.api.VolumeListing.Presence;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The volumes that {@code down -v} deletes.
 *
 * @param spared a line for each volume of the stack that stays
 * @param unknown why others of its own may be left
 */
record StackVolumes(List<Copy> doomed, List<String> spared, List<String> unknown) {
  private static final Pattern TASK_CONTAINER =
      Pattern.compile("(.+?)(-run-\\w+)?\\.\\w+\\.[a-z0-9]{25}( \\(stopped\\))?");

  private static final String NOT_MOUNTED =
      "no deployed service mounts it. To delete it, run this again afterwards";

  /**
   * Without services the file says what the stack had. Otherwise it adds only volumes that carry
   * the stack's name, such as that of a tool's run: one with a free name may be anybody's.
   */
  static StackVolumes find(
      StackChoice choice,
      List<Service> services,
      boolean hasValues,
      Invocation call,
      StackApi api) {
    String stack = choice.name(call, api);
    List<ServiceSpec> declared = choice.declared(call);
    boolean isOwnFile = !declared.isEmpty() && choice.isOfProject(call);
    List<ServiceSpec> specs =
        services.isEmpty() ? declared : services.stream().map(Service::spec).toList();
    if (specs.isEmpty() && hasValues) {
      String note =
          "Volumes stay, since no Compose file without errors names them: use waggle volume rm";
      return new StackVolumes(List.of(), List.of(note), List.of());
    }
    if (specs.isEmpty()) {
      throw new Failure(
          "there is no stack %s, and no Compose file without errors names its volumes: use waggle volume rm"
              .formatted(stack));
    }
    VolumeListing listing =
        EngineJson.api().fromJson(api.call("GET", Paths.LOCAL_VOLUMES, ""), VolumeListing.class);
    List<String> names = specs.stream().map(ServiceSpec::nameOrEmpty).toList();
    StackVolumes found = new StackVolumes(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Copy row : listing.rows()) {
      List<Mount> mounts = mountsOf(row, specs);
      List<Mount> inFile = mountsOf(row, declared);
      boolean isMounted =
          !mounts.isEmpty()
              || AnonymousVolumes.serviceOf(row.name()).filter(names::contains).isPresent();
      if (row.name().startsWith("/") || (!isMounted && inFile.isEmpty())) {
        continue;
      }
      boolean isOwn = isMounted || (isOwnFile && row.name().startsWith(stack + "_"));
      Optional<String> reason =
          Stream.concat(mounts.stream(), inFile.stream())
              .flatMap(mount -> whyNotOwn(stack, mount).stream())
              .findFirst()
              .or(() -> otherUser(row, names))
              .or(() -> isOwn ? Optional.empty() : Optional.of(NOT_MOUNTED));
      Optional<String> container =
          row.containers().names().stream().filter(name -> !isOfTask(name, names)).findFirst();
      if (reason.isPresent()) {
        found.spared.add(describe(row) + " stays: " + reason.get());
      } else if (container.isPresent()) {
        found.unknown.add(describe(row) + " stays: the container " + container.get() + " uses it");
      } else if (row.state() == Presence.PRESENT || row.state() == Presence.EMPTY) {
        found.doomed.add(row);
      }
    }
    found.unknown.addAll(listing.silent());
    if (listing.moreRows() > 0) {
      found.unknown.add("the swarm has too many volumes to list");
    }
    return found;
  }

  private static List<Mount> mountsOf(Copy row, List<ServiceSpec> specs) {
    // A slot's volume has that number in its name, also if the service has fewer replicas now.
    List<Long> slots =
        Stream.concat(Stream.of("1"), Stream.of(row.name().split("\\D+", -1)))
            .filter(digits -> digits.matches("\\d{1,6}"))
            .map(Long::valueOf)
            .toList();
    return specs.stream()
        .flatMap(spec ->
            spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
                .filter(mount ->
                    slots.stream()
                        .map(slot -> LocalData.sourceOf(spec.nameOrEmpty(), mount, slot))
                        .anyMatch(row.name()::equals)))
        .toList();
  }

  private static Optional<String> whyNotOwn(String stack, Mount mount) {
    Map<String, String> labels =
        mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of());
    if (!stack.equals(labels.get(Labels.STACK))) {
      return Optional.of("it is external");
    }
    return mount.driverOption("device").isEmpty()
        ? Optional.empty()
        : Optional.of("its files are in " + mount.driverOption("device"));
  }

  private static Optional<String> otherUser(Copy row, List<String> own) {
    return row.services().names().stream()
        .filter(name -> !own.contains(name))
        .findFirst()
        .map(user -> user + " uses it");
  }

  /** A task's container outlasts its service while its log is kept. It goes with the volume. */
  private static boolean isOfTask(String container, List<String> services) {
    Matcher task = TASK_CONTAINER.matcher(container);
    return task.matches() && services.contains(task.group(1));
  }

  /**
   * @param option names the stack in a command
   */
  void confirm(Terminal terminal, int values, String option, boolean yes) {
    spared.forEach(terminal::print);
    if (doomed.isEmpty() && values == 0) {
      return;
    }
    terminal.print("This deletes the stack with its logs, and for good the data in:");
    doomed.forEach(
        row -> terminal.print("  " + describe(row) + (row.old() ? " (an old copy)" : "")));
    List<String> counts = new ArrayList<>();
    if (!doomed.isEmpty()) {
      counts.add(Words.count(doomed.size(), "volume"));
    }
    if (values > 0) {
      counts.add(Words.count(values, "value"));
      terminal.print(
          "  its %s (\"waggle stack env pull %s\" copies them)"
              .formatted(counts.getLast(), option));
    }
    if (!yes) {
      terminal.requireConsent("Delete " + String.join(" and ", counts) + "?");
    }
  }

  /** The leader checks again that nothing uses a volume. Returns the exit status. */
  int delete(StackApi api, Terminal terminal) {
    List<String> problems = new ArrayList<>(unknown);
    for (Copy row : doomed) {
      try {
        RemoveCommand.remove(api.connection(), row.name(), row.nodes().names().getFirst());
        terminal.print("Removed " + describe(row) + ".");
      } catch (Failure e) {
        problems.add(e.line());
      }
    }
    problems.forEach(terminal::printErr);
    if (!problems.isEmpty()) {
      terminal.printErr("volumes may be left: see waggle volume ls, and run this again");
    }
    return problems.isEmpty() ? Exit.DONE : Exit.UNKNOWN;
  }

  private static String describe(Copy row) {
    return "volume " + row.name() + " on " + String.join(", ", row.nodes().names());
  }
}
