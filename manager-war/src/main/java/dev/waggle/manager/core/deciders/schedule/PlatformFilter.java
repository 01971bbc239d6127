package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The image supports the node's architecture and operating system. */
public final class PlatformFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return suits(view.node(), requirements.placement());
  }

  /** The task's placement. A stored image's platform replaces those left from an earlier image. */
  public static Placement placementOf(ClusterState state, TaskSpec task) {
    return state
        .images()
        .get(task.imageOrEmpty())
        .map(StoredImage::content)
        .map(image ->
            new Platform(Optional.of(image.architecture()), Optional.of(image.os()), Extra.NONE))
        .map(platform -> task.placementOrDefault().withPlatforms(List.of(platform)))
        .orElseGet(task::placementOrDefault);
  }

  /** Whether one of the platforms of the image is the node's. */
  public static boolean suits(Node node, Placement placement) {
    List<Platform> wanted = placement.platformsOrEmpty();
    Platform actual = node.description().platform();
    return wanted.isEmpty()
        || (isKnown(actual) && wanted.stream().anyMatch(platform -> suits(platform, actual)));
  }

  private static boolean isKnown(Platform platform) {
    return platform.architecture().isPresent() || platform.os().isPresent();
  }

  /** An unspecified architecture or operating system matches every node. */
  private static boolean suits(Platform wanted, Platform actual) {
    String architecture = canonical(wanted.architecture().orElse(""));
    String os = wanted.os().orElse("");
    return (architecture.isEmpty()
            || architecture.equals(canonical(actual.architecture().orElse(""))))
        && (os.isEmpty() || os.equals(actual.os().orElse("")));
  }

  /** The node's platform as images name it, such as {@code linux/amd64}. */
  public static String imagePlatform(Node node) {
    Platform own = node.description().platform();
    return own.os().orElse("linux") + "/" + canonical(own.architecture().orElse("amd64"));
  }

  /** Maps the kernel's name of an architecture to the name that images use. */
  private static String canonical(String architecture) {
    return switch (architecture) {
      case "x86_64" -> "amd64";
      case "aarch64" -> "arm64";
      case "armv7l" -> "arm";
      default -> architecture;
    };
  }

  @Override
  public String name() {
    return "platform";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    String wanted =
        requirements.placement().platformsOrEmpty().stream()
            .map(PlatformFilter::text)
            .collect(Collectors.joining(", "));
    return "the task needs "
        + wanted
        + ", the node is "
        + text(view.node().description().platform());
  }

  private static String text(Platform platform) {
    return platform.os().orElse("any") + "/" + platform.architecture().orElse("any");
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "unsupported platform on 1 node", "unsupported platform on %d nodes");
  }
}
