package dev.waggle.manager.core.deciders.image;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what names stored images. Each method scans the state once, for all images. */
public final class ImageUsers {
  private ImageUsers() {}

  /**
   * The images of all specs: current, previous, last good, retained for a task, or in a revision.
   */
  static Set<String> named(ClusterState state) {
    return Stream.of(
            state.services().stream().flatMap(ImageUsers::imagesOf),
            state.retainedSpecs().stream().map(spec -> spec.taskTemplate().imageOrEmpty()),
            state.stackRevisions().stream().flatMap(ImageUsers::imagesOf))
        .flatMap(Function.identity())
        .filter(StoredImageName::isReserved)
        .collect(Collectors.toSet());
  }

  /** The images of the services' current specs. */
  public static Set<String> current(ClusterState state) {
    return state.services().stream()
        .map(service -> service.spec().imageOrEmpty())
        .collect(Collectors.toSet());
  }

  /** By image, the services that run it, should run it, or would roll back to it. */
  public static Map<String, Set<String>> services(ClusterState state) {
    Map<String, Set<String>> users = new TreeMap<>();
    state.services().forEach(service -> add(users, imagesOf(service), service.name()));
    for (RetainedSpec spec : state.retainedSpecs()) {
      String image = spec.taskTemplate().imageOrEmpty();
      if (StoredImageName.isReserved(image) && state.hasLiveTask(spec)) {
        add(users, Stream.of(image), spec.serviceName());
      }
    }
    return users;
  }

  /** By image, the stacks of those revisions that name it. */
  public static Map<String, Set<String>> stacks(Stream<StackRevision> revisions) {
    Map<String, Set<String>> users = new TreeMap<>();
    revisions.forEach(revision -> add(users, imagesOf(revision), revision.stack()));
    return users;
  }

  private static void add(Map<String, Set<String>> users, Stream<String> images, String user) {
    images.forEach(image -> users.computeIfAbsent(image, _ -> new TreeSet<>()).add(user));
  }

  private static Stream<String> imagesOf(Service service) {
    return Stream.concat(Stream.of(service.spec()), service.rollbackSpecs())
        .map(ServiceSpec::imageOrEmpty);
  }

  private static Stream<String> imagesOf(StackRevision revision) {
    return revision.content().services().stream().map(ServiceSpec::imageOrEmpty);
  }
}
