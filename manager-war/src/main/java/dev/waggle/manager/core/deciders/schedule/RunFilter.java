package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.policy.RunDevice;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.GenericResource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The node supports and allows the options of {@link Label#RUN}.
 *
 * @param reason the reason text, to which the number of nodes is appended
 * @param check returns what the node lacks for the options
 */
public record RunFilter(
    String name, String reason, BiFunction<Node, RunOptions, Optional<String>> check)
    implements PlacementFilter {
  static final RunFilter SUPPORTED =
      new RunFilter("run options", Label.RUN.key() + " not supported", RunFilter::whyUnsupported);
  static final RunFilter CONSENT =
      new RunFilter("consent", "no label " + RunOptions.OPT_IN_LABEL, RunFilter::whyForbidden);

  /** Why no task with these policies may be on the node. */
  public static Optional<String> refusal(Node node, Policies policies) {
    return policies
        .run()
        .flatMap(run -> whyUnsupported(node, run).or(() -> whyForbidden(node, run)));
  }

  /** Returns why the node cannot apply the options. */
  private static Optional<String> whyUnsupported(Node node, RunOptions run) {
    if (node.description().engine().runsProcesses()) {
      return Optional.of("needs a Docker Engine on the node");
    }
    List<GenericResource> resources = node.description().resources().genericOrEmpty();
    return run.resourceKinds().stream()
        // The resource filter checks whether the node has this kind at all.
        .filter(kind -> resources.stream().anyMatch(one -> one.resourceKind().equals(kind)))
        .filter(kind -> RunDevice.names(kind, resources).isEmpty())
        .findFirst()
        .map(kind -> "needs the generic resource " + kind + " with names, not as a number");
  }

  private static Optional<String> whyForbidden(Node node, RunOptions run) {
    return run.areAllowedBy(node.spec())
        ? Optional.empty()
        : Optional.of("needs node label " + RunOptions.OPT_IN_LABEL);
  }

  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.run().isEmpty() || hint(view, requirements).isEmpty();
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return requirements.run().flatMap(run -> check.apply(view.node(), run));
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return hint(view, requirements).orElse("");
  }

  @Override
  public String explain(long nodes) {
    return reason + " on " + Words.count(nodes, "node");
  }
}
