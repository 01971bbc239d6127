package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A run that replaces a volume's files has the volume alone. A program that has the former files
 * open would go on writing to them, and the job cannot see that from its container.
 */
public final class FilesRestore {

  private FilesRestore() {}

  /** Says which services must stop before the run, if any. */
  public static Optional<String> refusal(ClusterState state, ServiceSpec run) {
    if (!BackupJob.replacesFiles(run)) {
      return Optional.empty();
    }
    return run.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> LocalData.normalized(mount.target().orElse("")).equals(BackupJob.TARGET))
        .flatMap(mount -> location(run.nameOrEmpty(), mount, 1).stream())
        .findFirst()
        .flatMap(data -> refusal(data, writers(state, data)));
  }

  private static Optional<String> refusal(String data, List<RetainedSpec> writers) {
    if (writers.isEmpty()) {
      return Optional.empty();
    }
    List<String> names = writers.stream().map(RetainedSpec::serviceName).distinct().toList();
    List<String> stops = writers.stream().map(FilesRestore::stop).distinct().toList();
    return Optional.of(
        "%s is in use by %s, whose writes after the restore would be lost. Stop that first:\n  %s"
            .formatted(data, Words.names(names), String.join("\n  ", stops)));
  }

  private static List<RetainedSpec> writers(ClusterState state, String data) {
    return state.tasks().stream()
        .filter(task ->
            RestartRule.mayStillRun(state, task)
                || (DesiredState.isWanted(task) && task.state().isBefore(TaskState.ASSIGNED)))
        .flatMap(
            task -> state.specOf(task).filter(spec -> writes(spec, task.slot(), data)).stream())
        .sorted(Comparator.comparing(RetainedSpec::serviceName))
        .toList();
  }

  /** Files jobs keep each other out by a lock in the volume. */
  private static boolean writes(RetainedSpec spec, long slot, String data) {
    ContainerSpec container = spec.taskTemplate().containerOrEmpty();
    return !BackupJob.isFilesJob(container)
        && container.mountsOrEmpty().stream()
            .filter(Mount::isWritable)
            .flatMap(mount -> location(spec.serviceName(), mount, slot).stream())
            .anyMatch(other -> LocalData.overlap(other, data));
  }

  /** The host path or the volume's name, also of a volume on a file server. */
  private static Optional<String> location(String service, Mount mount, long slot) {
    String source = LocalData.normalized(LocalData.sourceOf(service, mount, slot));
    return source.isEmpty() || LocalData.isSystemPath(source)
        ? Optional.empty()
        : Optional.of(LocalData.of(service, mount, slot).map(LocalData::location).orElse(source));
  }

  private static String stop(RetainedSpec writer) {
    String name = writer.serviceName();
    String stack = writer.serviceLabels().get(Labels.STACK);
    if (OneOff.is(writer.serviceLabels())) {
      return "docker service rm " + name;
    }
    return stack != null && name.startsWith(stack + "_")
        ? "waggle stack stop --stack %s %s".formatted(stack, name.substring(stack.length() + 1))
        : "docker service scale %s=0".formatted(name);
  }
}
