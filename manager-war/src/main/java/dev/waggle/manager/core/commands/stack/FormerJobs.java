package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a key's backup job which jobs have saved its data before, so that it has their snapshots.
 */
public record FormerJobs(Stack stack, DesiredStack wanted) {

  private static final int MAX_NAMES = 20;

  public DesiredStack apply() {
    return wanted.withServices(
        wanted.services().stream()
            .map(spec -> BackupJob.isOfKey(spec) ? withFormer(spec) : spec)
            .toList());
  }

  private ServiceSpec withFormer(ServiceSpec spec) {
    Stream<ServiceSpec> earlier =
        Stream.concat(
            stack.services().stream().map(Service::spec),
            stack.revisions().stream().flatMap(revision -> revision.content().services().stream()));
    String names =
        Stream.concat(Stream.of(spec), earlier.filter(old -> BackupJob.saveTheSame(old, spec)))
            .flatMap(job -> BackupJob.of(job).orElseThrow().hosts().stream())
            .distinct()
            .filter(host -> staying().map(BackupJob::host).noneMatch(host::equals))
            .limit(MAX_NAMES)
            .sorted()
            .collect(Collectors.joining(" "));
    TaskSpec task = spec.taskTemplateOrEmpty();
    String prefix = BackupJob.FORMERLY + "=";
    List<String> variables =
        task.containerOrEmpty().env().orElseThrow().stream()
            .map(entry -> entry.startsWith(prefix) ? prefix + names : entry)
            .toList();
    return spec.withTaskTemplate(
        task.withContainerSpec(task.containerOrEmpty().withEnv(variables)));
  }

  /** A job that goes on keeps its snapshots for itself. */
  private Stream<String> staying() {
    return Stream.concat(
        wanted.services().stream().map(ServiceSpec::nameOrEmpty),
        stack.services().stream()
            .map(Service::name)
            .filter(name -> wanted.inactive().contains(name) || !wanted.removes(name)));
  }
}
