package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.core.usage.Counters;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the counters of containers from their cgroups, v1 or v2. For one thread at a time. */
public final class Cgroups {
  /** The controller list of a cgroup v2 line in {@code /proc/PID/cgroup}, which is empty. */
  private static final String UNIFIED = "";

  private static final Pattern MOUNT =
      Pattern.compile("\\S+ \\S+ \\S+ (/[!-~]*) /([!-~]*) .* - cgroup(2?) \\S+ (\\S+)");

  private final HostGauges host;
  private final List<Hierarchy> hierarchies;
  private final Map<TaskId, Group> groups = new HashMap<>();

  /** A mounted cgroup file system: the cgroup {@code top} is at the mount point {@code point}. */
  private record Hierarchy(List<String> controllers, Path top, Path point) {}

  private record Group(Path cpu, Path memory, boolean unified) {}

  public Cgroups(HostGauges host) {
    this.host = host;
    this.hierarchies =
        host.proc("self/mountinfo")
            .lines()
            .map(MOUNT::matcher)
            .filter(Matcher::matches)
            .map(mount ->
                new Hierarchy(
                    mount.group(3).isEmpty()
                        ? List.of(mount.group(4).split(","))
                        : List.of(UNIFIED),
                    Path.of(mount.group(1)),
                    host.root().resolve(mount.group(2))))
            .toList();
  }

  /** Leaves out a container whose cgroup this process cannot see. */
  public Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running) {
    Map<TaskId, Counters> result = new HashMap<>();
    running.forEach((task, container) ->
        Optional.ofNullable(groups.computeIfAbsent(task, _ -> find(container).orElse(null)))
            .map(Cgroups::counters)
            .filter(counters -> counters.cpuNanos().isPresent())
            .ifPresent(counters -> result.put(task, counters)));
    groups.keySet().retainAll(result.keySet());
    return result;
  }

  private static Counters counters(Group group) {
    boolean v2 = group.unified();
    OptionalLong cpu =
        v2
            ? number(group.cpu(), "cpu.stat", "usage_usec ").stream()
                .map(micros -> micros * 1_000)
                .findAny()
            : number(group.cpu(), "cpuacct.usage", "");
    return Counters.ofCgroup(
        System.nanoTime(),
        cpu,
        number(group.memory(), v2 ? "memory.current" : "memory.usage_in_bytes", ""),
        number(group.memory(), "memory.stat", v2 ? "inactive_file " : "total_inactive_file ")
            .orElse(0));
  }

  private static OptionalLong number(Path directory, String file, String key) {
    return KernelText.number(KernelText.read(directory.resolve(file)), key);
  }

  /** Tries v1 first, because a system that mounts both versions has its controllers there. */
  private Optional<Group> find(ContainerStatus container) {
    String procText = host.proc(container.pid() + "/cgroup");
    String id = container.containerId();
    return directory(procText, "cpuacct", id)
        .map(cpu -> new Group(cpu, directory(procText, "memory", id).orElse(cpu), false))
        .or(() -> directory(procText, UNIFIED, id).map(dir -> new Group(dir, dir, true)));
  }

  private Optional<Path> directory(String procText, String controller, String id) {
    return procText
        .lines()
        .map(line -> line.split(":", 3))
        .filter(fields -> fields.length == 3 && List.of(fields[1].split(",")).contains(controller))
        .flatMap(fields -> containerCgroup(fields[2], id).stream())
        .flatMap(cgroup ->
            hierarchies.stream()
                .filter(mount ->
                    mount.controllers().contains(controller) && cgroup.startsWith(mount.top()))
                .map(mount -> mount.point().resolve(mount.top().relativize(cgroup))))
        .filter(Files::isDirectory)
        .findFirst();
  }

  /**
   * Cuts the cgroup path after the container id: the process may have moved to a child cgroup.
   * Returns empty if the path lacks the id, because the pid then belongs to another process.
   */
  private static Optional<Path> containerCgroup(String cgroup, String id) {
    Matcher matcher =
        Pattern.compile("([ -~]*?[/:-]" + Pattern.quote(id) + "(\\.scope)?)(/|$)").matcher(cgroup);
    return matcher.lookingAt() ? Optional.of(Path.of(matcher.group(1))) : Optional.empty();
  }
}
