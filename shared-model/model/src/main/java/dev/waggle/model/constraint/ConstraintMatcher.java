package dev.waggle.model.constraint;

import dev.waggle.model.net.IpPrefix;
import dev.waggle.model.object.Node;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether a node satisfies constraints. Keys are case-insensitive, except for a label's name
 * after its prefix. No node satisfies a constraint with an unknown key.
 */
public final class ConstraintMatcher {
  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";

  private ConstraintMatcher() {}

  public static boolean matches(Node node, List<Constraint> constraints) {
    return constraints.stream().allMatch(constraint -> matches(node, constraint));
  }

  private static boolean matches(Node node, Constraint constraint) {
    return isAddress(constraint)
        ? acceptsAddress(constraint, node.status().addr().orElse(""))
        : attribute(node, constraint).filter(constraint::accepts).isPresent();
  }

  /** False for either operator if the constraint's value or the node's address is invalid. */
  private static boolean acceptsAddress(Constraint constraint, String address) {
    // As in Docker, ::ffff:10.0.0.1 means 10.0.0.1.
    String value = constraint.value().replaceFirst("(?i)^::ffff:(?=\\d+\\.)", "");
    boolean isEqual = constraint.operator() == Constraint.Operator.EQUAL;
    return IpPrefix.parse(value)
        .or(() -> IpPrefix.parseAddress(value))
        .flatMap(range -> IpPrefix.parseAddress(address).map(range::contains))
        .equals(Optional.of(isEqual));
  }

  private static boolean isAddress(Constraint constraint) {
    return constraint.key().equalsIgnoreCase("node.ip");
  }

  /** Returns the node attribute that the key names: "" if unset, empty for an unknown key. */
  public static Optional<String> attribute(Node node, Constraint constraint) {
    String key = constraint.key().toLowerCase(Locale.ROOT);
    return switch (key) {
      case "node.id" -> Optional.of(node.id().value());
      case "node.hostname" -> Optional.of(node.hostname());
      case "node.ip" -> Optional.of(node.status().addr().orElse(""));
      case "node.role" -> Optional.of(node.role().apiName());
      case "node.platform.os" -> Optional.of(node.description().platform().os().orElse(""));
      case "node.platform.arch" ->
          Optional.of(node.description().platform().architecture().orElse(""));
      default -> label(node, constraint, key);
    };
  }

  private static Optional<String> label(Node node, Constraint constraint, String key) {
    if (key.startsWith(NODE_LABELS)) {
      return label(constraint, node.spec().labelsOrEmpty(), NODE_LABELS);
    }
    if (key.startsWith(ENGINE_LABELS)) {
      return label(constraint, node.description().engine().labelsOrEmpty(), ENGINE_LABELS);
    }
    return Optional.empty();
  }

  private static Optional<String> label(
      Constraint constraint, Map<String, String> labels, String prefix) {
    String label = constraint.key().substring(prefix.length());
    return label.isEmpty() ? Optional.empty() : Optional.of(labels.getOrDefault(label, ""));
  }
}
