package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.PluginDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The node's engine has the plugins for the task's volumes, networks and log. A node that has not
 * described its engine passes; one that lists no log plugin at all passes for every log.
 */
final class PluginFilter implements PlacementFilter {
  /** The local network drivers that agents support. Others that an engine lists are ignored. */
  private static final Set<String> ATTACHABLE =
      Set.of("bridge", "host", "null", "macvlan", "ipvlan");

  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.plugins().stream().allMatch(need -> isMet(view, need));
  }

  /** Every engine lists {@code overlay}, so overlay support is taken from the agent's report. */
  private static boolean isMet(NodeView view, PluginNeed need) {
    if (need.equals(new PluginNeed(PluginNeed.NETWORK, PluginNeed.OVERLAY))) {
      return view.reported().filter(NodeNetwork.Reported::overlayReady).isPresent();
    }
    return isAttachable(need)
        && view.node().description().engine().plugins().map(list -> has(list, need)).orElse(true);
  }

  private static boolean isAttachable(PluginNeed need) {
    return !need.type().equals(PluginNeed.NETWORK) || ATTACHABLE.contains(need.name());
  }

  private static boolean has(List<PluginDescription> plugins, PluginNeed need) {
    boolean listsNoLogPlugin =
        need.type().equals(PluginNeed.LOG)
            && plugins.stream().noneMatch(plugin -> plugin.type().equals(PluginNeed.LOG));
    return listsNoLogPlugin || plugins.stream().anyMatch(need::isMetBy);
  }

  @Override
  public String name() {
    return "plugins";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return requirements.plugins().stream()
        .filter(need -> !isMet(view, need))
        .map(need -> "no " + need.type() + " plugin " + need.name())
        .collect(Collectors.joining(", "));
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return requirements.overlays().isEmpty()
        ? Optional.empty()
        : view.reported().flatMap(NodeNetwork.Reported::whyNotReady);
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(nodes, "missing plugin on 1 node", "missing plugin on %d nodes");
  }
}
