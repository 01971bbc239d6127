package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.List;

/** How a task that runs as a process is linked to the bridges of its overlay networks. */
final class ProcessNetworks {
  /** The name prefix of the host's end of each veth pair. */
  static final String LINK_PREFIX = "wp-";

  /** Characters of the task id in a device name. Linux allows 15, and the index needs two. */
  private static final int ID_CHARS = 10;

  private ProcessNetworks() {}

  /**
   * Deletes the links of a task that has ended: a connection can hold its namespace for minutes.
   */
  static void unlink(TaskId task, HostLinks host) {
    try {
      host.links().stream()
          .map(HostLinks.Link::name)
          .filter(name -> name.startsWith(linkPrefix(task)))
          .forEach(host::delete);
    } catch (NetworkFailure e) {
      throw EngineFailure.unclear(e.text(), e);
    }
  }

  private static String linkPrefix(TaskId task) {
    return LINK_PREFIX + task.value().substring(task.value().length() - ID_CHARS);
  }

  /** Returns the task's overlay attachments: those with an address from the managers. */
  static List<NetworkAttachment> overlays(AssignedTask task) {
    return task.task().attachmentsOrEmpty().stream().filter(a -> !a.addresses().isEmpty()).toList();
  }

  /** Returns the arguments of {@code attach.sh}. The task must have an overlay network. */
  static List<String> arguments(AssignedTask task) {
    List<NetworkAttachment> overlays = overlays(task);
    List<String> args =
        new ArrayList<>(
            List.of(
                gateway(overlays.getFirst()),
                (router(overlays) + " " + ipv6Router(overlays)).strip()));
    for (int i = 0; i < overlays.size(); i++) {
      String cidr = overlays.get(i).addresses().getFirst();
      String address = Ipv4.withoutLength(cidr);
      OverlayPools pools = OverlayPools.of(overlays.get(i).network().ipamOptions());
      args.add(Devices.bridge(overlays.get(i).network().id()));
      args.add(linkPrefix(task.id()) + Integer.toString(i, Character.MAX_RADIX));
      args.add(Ipv4.mac(address));
      args.add(
          pools.span().map(span -> address + "/" + span.length()).orElse(cidr)
              + pools
                  .ipv6()
                  .map(pool -> " " + pool.address(address) + "/" + pool.prefix().length())
                  .orElse(""));
    }
    args.add("--");
    return args;
  }

  private static String router(List<NetworkAttachment> overlays) {
    return overlays.stream()
        .filter(overlay -> !overlay.network().spec().isInternal())
        .findFirst()
        .map(ProcessNetworks::gateway)
        .orElse("");
  }

  private static String ipv6Router(List<NetworkAttachment> overlays) {
    return overlays.stream()
        .filter(overlay -> !overlay.network().spec().isInternal())
        .flatMap(overlay -> OverlayPools.of(overlay.network().ipamOptions()).ipv6().stream())
        .findFirst()
        .map(Ipv6Pool::gateway)
        .orElse("");
  }

  private static String gateway(NetworkAttachment overlay) {
    return overlay.network().ipamOptions().flatMap(IpamOptions::configs).orElse(List.of()).stream()
        .flatMap(pool -> pool.gateway().stream())
        .findFirst()
        .orElseThrow(
            () -> EngineFailure.fatal("network " + overlay.network().name() + " has no gateway"));
  }
}
