package dev.waggle.manager.core;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.PublishMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** What must hold of networks, read from the objects alone and not from the state's indexes. */
public final class NetworkInvariants {
  private NetworkInvariants() {}

  /** All that is handed out, each as often as it has a holder. */
  public static List<String> held(ClusterState state) {
    List<String> held = new ArrayList<>();
    for (Overlay overlay : overlays(state)) {
      held.add("vni " + overlay.vni());
      held.add(address(overlay.id().value(), Ipv4.text(overlay.gateway())));
    }
    state.tasks().stream()
        .flatMap(task -> task.attachmentsOrEmpty().stream())
        .forEach(
            on ->
                on.addresses().forEach(cidr -> held.add(address(on.network().id().value(), cidr))));
    for (Service service : state.services()) {
      service
          .endpoint()
          .virtualIpsOrEmpty()
          .forEach(vip -> vip.addr().ifPresent(cidr -> held.add(address(vip.networkId(), cidr))));
      service.endpoint().portsOrEmpty().stream()
          .filter(port -> port.publishModeOrDefault() == PublishMode.INGRESS && !port.isDynamic())
          .forEach(port -> held.add(port.protocolOrDefault() + " " + port.publishedPortOrZero()));
    }
    for (Node node : state.nodes()) {
      node.bookkeeping()
          .network()
          .filter(part -> part.number() != 0)
          .ifPresent(
              part -> {
                held.add("node " + part.number());
                part.shares()
                    .forEach(
                        (id, cidr) ->
                            LongStream.rangeClosed(Subnet.of(cidr).first(), Subnet.of(cidr).last())
                                .forEach(number -> held.add(address(id, Ipv4.text(number)))));
              });
    }
    return held;
  }

  private static String address(String network, String cidr) {
    return Ipv4.withoutLength(cidr) + " on " + network;
  }

  private static List<Overlay> overlays(ClusterState state) {
    Map<NetworkId, Network> all = new HashMap<>();
    state
        .tasks()
        .forEach(
            task ->
                task.attachmentsOrEmpty().forEach(on -> all.put(on.network().id(), on.network())));
    state.networks().forEach(network -> all.put(network.id(), network));
    return all.values().stream()
        .flatMap(network -> Overlay.of(network).stream())
        .sorted(Comparator.comparing(Overlay::subnet))
        .toList();
  }

  /** What has two holders. */
  public static List<String> doubles(ClusterState state) {
    Set<String> seen = new HashSet<>();
    List<String> doubles =
        new ArrayList<>(held(state).stream().filter(one -> !seen.add(one)).toList());
    List<Overlay> overlays = overlays(state);
    for (int i = 1; i < overlays.size(); i++) {
      if (overlays.get(i - 1).subnet().overlaps(overlays.get(i).subnet())) {
        doubles.add("subnet " + overlays.get(i).subnet());
      }
    }
    return doubles;
  }
}
