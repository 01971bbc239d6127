package dev.waggle.manager.core.deciders.schedule;

import java.util.stream.Collectors;

/** No task holds the ports that the task would take on the node. */
final class HostPortFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView node, Requirements requirements) {
    return requirements.hostPorts().stream().noneMatch(node::usesPort);
  }

  @Override
  public boolean dependsOnTasks() {
    return true;
  }

  @Override
  public String name() {
    return "host ports";
  }

  @Override
  public String detail(NodeView node, Requirements requirements) {
    return requirements.hostPorts().stream()
        .filter(node::usesPort)
        .map(port -> port.number() + "/" + port.protocol().apiName() + " is taken")
        .sorted()
        .collect(Collectors.joining(", "));
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes,
        "host-mode port already in use on 1 node",
        "host-mode port already in use on %d nodes");
  }
}
