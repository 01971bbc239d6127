package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DataHistory;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The revision that an automatic rollback undoes.
 *
 * @param stack has that revision as its newest
 */
public record FailedRelease(Stack stack) {
  private static final Pattern UPLOADS = Pattern.compile("upload|/media\\b");

  public static FailedRelease of(Stack stack, long revision) {
    return new FailedRelease(
        new Overlap(stack)
            .asOf(revision)
            .orElseThrow(() ->
                RejectedException.conflict(
                    "revision %s is no longer the newest of stack %s: nothing was rolled back. Choose a revision from \"waggle stack history\""
                        .formatted(revision, stack.name()))));
  }

  /** Returns the services that others have changed since the target. They do not go back. */
  public List<String> ofOthers(StackRevision target) {
    return Drift.of(stack, target).stream()
        .map(StackPlan.Change::name)
        .filter(stack.newest().orElseThrow().leftOver()::contains)
        .toList();
  }

  /** Reads the {@code VOLUME}s of the stack's stored images, by image. Not for the control loop. */
  public static Map<String, List<String>> builtVolumes(Stack stack, ImageFiles images) {
    return stack.services().stream()
        .map(service -> service.spec().imageOrEmpty())
        .distinct()
        .flatMap(image -> stack.state().images().get(image).stream())
        .collect(Collectors.toMap(StoredImage::key, image -> images.volumes(image.content())));
  }

  /** A new version may convert its data as it starts, and the old one then fails or damages it. */
  public void requireUnconvertedData(DesiredStack wanted, Map<String, List<String>> builtVolumes) {
    StackRevision target = wanted.target().orElseThrow();
    List<ServiceSpec> restored = wanted.services();
    Map<String, DataHistory.User> users =
        DataUse.users(stack.services().stream().map(Service::spec).toList(), List.of());
    List<String> risks = new ArrayList<>();
    Map<String, DataHistory.User> earlier = DataUse.users(restored, List.of());
    for (ServiceSpec spec : restored) {
      String name = spec.nameOrEmpty();
      Service now = stack.service(name).orElse(null);
      if (now == null) {
        continue;
      }
      Set<String> data = new TreeSet<>();
      writes(users.get(name))
          .filter(own -> writes(earlier.get(name)).anyMatch(old -> old.data().equals(own.data())))
          .filter(own -> isImageData(now, own, builtVolumes) || !isShared(now, own, users))
          .forEach(own -> data.add(own.data()));
      imageVolumes(now).forEach(data::add);
      if (!data.isEmpty() && hasTriedNewImage(now, target)) {
        risks.add(name + " on " + Printable.line(Words.names(List.copyOf(data))));
      }
    }
    if (!risks.isEmpty()) {
      throw RejectedException.badParameter(
          "a new image has started, and may have converted its data: %s. Mend the cause and deploy again. If the old image can read that data, or you have restored it, run \"waggle stack rollback %s %s\". To go back next time, give --rollback-on-failure"
              .formatted(String.join("; ", risks), stack.name(), target.number()));
    }
  }

  private static Stream<DataHistory.Write> writes(DataHistory.@Nullable User user) {
    return user == null ? Stream.empty() : user.writes().stream();
  }

  /**
   * Whether a built image declares the place as a {@code VOLUME}. That comes with a base such as
   * Nextcloud, which owns the data whoever else mounts it.
   */
  private static boolean isImageData(
      Service service, DataHistory.Write own, Map<String, List<String>> builtVolumes) {
    String target = LocalData.normalized(own.target());
    return !UPLOADS.matcher(target).find()
        && builtVolumes.getOrDefault(service.spec().imageOrEmpty(), List.of()).stream()
            .anyMatch(volume -> LocalData.isWithin(target, LocalData.normalized(volume)));
  }

  /**
   * Whether another program writes the data, too, so that neither can convert it. Services of one
   * image, such as Nextcloud and its cron, are one program. But the web and worker of a project's
   * own image share uploads.
   */
  private static boolean isShared(
      Service service, DataHistory.Write own, Map<String, DataHistory.User> users) {
    boolean isUploads =
        StoredImageName.isReserved(service.spec().imageOrEmpty())
            || UPLOADS.matcher(own.target()).find();
    return users.entrySet().stream()
        .filter(other -> !other.getKey().equals(service.name()))
        .flatMap(other -> writes(other.getValue()))
        .filter(other -> other.data().equals(own.data()))
        .anyMatch(other -> isUploads || !other.repository().equals(own.repository()));
  }

  /** The kept volumes of a database server that no mount names. Another image's may be a cache. */
  private Stream<String> imageVolumes(Service service) {
    return DatabaseServer.hasImage(service.spec().taskTemplateOrEmpty()) && !service.spec().isJob()
        ? stack
            .state()
            .streamTasksOf(service.id())
            .flatMap(task -> task.anonymousVolumes().stream())
            .filter(name -> AnonymousVolumes.serviceOf(name).isPresent())
        : Stream.empty();
  }

  /** False if the service's own failure action asks for the way back. */
  private boolean hasTriedNewImage(Service service, StackRevision target) {
    String image = service.spec().imageOrEmpty();
    return service.spec().updateOrDefault().failureActionOrDefault() != FailureAction.ROLLBACK
        && !target.specOf(service.name()).orElseThrow().imageOrEmpty().equals(image)
        && stack
            .state()
            .streamTasksOf(service.id())
            .filter(task -> !task.state().isBefore(TaskState.STARTING))
            .filter(task -> task.state() != TaskState.REJECTED)
            // The successor of a rejected task is shut down before it starts.
            .filter(task ->
                task.state() != TaskState.SHUTDOWN || task.status().containerStatus().isPresent())
            .anyMatch(task ->
                stack.state().templateOf(task).containerOrEmpty().imageOrEmpty().equals(image));
  }
}
