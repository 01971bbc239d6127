package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.process.HostLinks.Link;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Bridges for tasks that run as processes. A bridge's alias names its swarm. */
final class ProcessBridges implements Bridges {
  private final HostLinks host;

  ProcessBridges(HostLinks host) {
    this.host = host;
  }

  @Override
  public Reconciled reconcile(DesiredNetworks desired) {
    String owner = "waggle:" + desired.swarm().value();
    List<Link> links = host.links();
    removeUnused(desired, owner, links);
    if (desired.activeNetworks().isEmpty()) {
      return Reconciled.NOTHING;
    }

    Map<NetworkId, String> failed = new HashMap<>();
    for (NetworkRow network : desired.activeNetworks()) {
      List<String> steps = steps(network, owner, links);
      try {
        if (!steps.isEmpty()) {
          host.run(steps);
        }
      } catch (NetworkFailure e) {
        failed.put(network.id(), e.text());
      }
    }
    return Reconciled.of(failed);
  }

  private void removeUnused(DesiredNetworks desired, String owner, List<Link> links) {
    Set<String> used = new HashSet<>();
    desired.activeNetworks().forEach(network -> used.add(Devices.bridge(network.id())));
    links.stream().filter(ProcessBridges::isOfTask).forEach(link -> used.add(link.master()));
    links.stream()
        .filter(link -> link.alias().equals(owner) && !used.contains(link.name()))
        .forEach(link -> host.delete(link.name()));
  }

  private static List<String> steps(NetworkRow network, String owner, List<Link> links) {
    String bridge = Devices.bridge(network.id());
    List<String> steps = new ArrayList<>();
    if (links.stream().noneMatch(link -> link.name().equals(bridge))) {
      steps.add("link add " + bridge + " type bridge");
    }
    if (!links.contains(new Link(bridge, true, network.mtu(), "", owner))) {
      steps.add("link set " + bridge + " alias " + owner + " mtu " + network.mtu() + " up");
    }
    links.stream()
        .filter(link -> isOfTask(link) && link.alias().equals(bridge) && link.master().isEmpty())
        .forEach(link -> steps.add("link set " + link.name() + " master " + bridge));
    return steps;
  }

  private static boolean isOfTask(Link link) {
    return link.name().startsWith(ProcessNetworks.LINK_PREFIX);
  }

  @Override
  public List<MemberRow> standaloneContainers(DesiredNetworks desired) {
    return List.of();
  }

  @Override
  public boolean needsFirewallRules() {
    return true;
  }

  @Override
  public void watch(Runnable changed) {
    // Nothing to watch: only tasks join these bridges, and each sets up its own link.
  }

  @Override
  public void close() {
    // Nothing is watched.
  }
}
