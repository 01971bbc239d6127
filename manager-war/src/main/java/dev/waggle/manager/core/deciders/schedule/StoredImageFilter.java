package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Optional;

/** The node can pull a stored image. {@link PlatformFilter} checks the image's platform. */
public final class StoredImageFilter implements PlacementFilter {
  /** Why the node cannot run the task's image; empty also if that is not a stored one. */
  public static Optional<String> refusal(ClusterState state, Node node, TaskSpec task) {
    return state
        .images()
        .get(task.imageOrEmpty())
        .flatMap(image ->
            PlatformFilter.suits(node, PlatformFilter.placementOf(state, task))
                ? whyUnsupported(node)
                : Optional.of(
                    "the image is for "
                        + image.content().platform()
                        + ". Build for another platform, or use a registry for several"));
  }

  private static Optional<String> whyUnsupported(Node node) {
    return node.description().engine().runsProcesses()
        ? Optional.of("a stored image needs a Docker Engine on the node")
        : Optional.empty();
  }

  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return !requirements.storedImage() || hint(view, requirements).isEmpty();
  }

  @Override
  public String name() {
    return "stored image";
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return whyUnsupported(view.node());
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return hint(view, requirements).orElse("");
  }

  @Override
  public String explain(long nodes) {
    return "stored images not supported on " + Words.count(nodes, "node");
  }
}
