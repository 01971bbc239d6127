package dev.waggle.manager.core.deciders.image;

import dev.waggle.manager.core.deciders.schedule.StoredImageFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks the stored image of a spec that is written. */
public final class ImageAdmission {
  private ImageAdmission() {}

  public static Optional<Rejection> refusal(ClusterState state, String image) {
    return StoredImageName.isReserved(image) && !state.images().contains(image)
        ? Optional.of(
            Rejection.badParameter(
                "image "
                    + image
                    + " is not stored in this swarm: take a name from \"waggle image ls\", or build and deploy again"))
        : Optional.empty();
  }

  /** Names a lost image, and the nodes that the constraints allow but the image excludes. */
  public static List<String> warnings(ClusterState state, ServiceSpec spec) {
    String image = spec.imageOrEmpty();
    if (!state.images().contains(image)) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    if (ImageCopies.isLost(state, image)) {
      warnings.add(ImageCopies.lossText(List.of(image)) + ". " + ImageCopies.REMEDY);
    }
    Map<String, List<Node>> excluded = new TreeMap<>();
    for (Node node : state.nodes()) {
      Optional<String> why = StoredImageFilter.refusal(state, node, spec.taskTemplateOrEmpty());
      if (why.isPresent()
          && !NodeConditions.losesTasks(state, node.id())
          && meetsConstraints(node, spec)) {
        excluded.computeIfAbsent(why.get(), _ -> new ArrayList<>()).add(node);
      }
    }
    excluded.forEach((why, nodes) ->
        warnings.add(
            Printable.line(
                "service %s cannot run on %s: %s"
                    .formatted(spec.nameOrEmpty(), NodeNames.of(nodes), why))));
    return warnings;
  }

  public static boolean meetsConstraints(Node node, ServiceSpec spec) {
    return ConstraintMatcher.matches(
        node,
        ConstraintParser.parseAll(
                spec.taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty())
            .orElse(List.of()));
  }
}
