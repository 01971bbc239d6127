package dev.waggle.testing;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.PublishMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks network allocations from the objects alone, without the state's indexes. */
public final class NetworkInvariants {
  private NetworkInvariants() {}

  /** Returns every allocated VNI, address, port and node number, once per holder. */
  public static List<String> held(Stream<StoredObject> objects) {
    List<StoredObject> all = objects.toList();
    List<String> held = new ArrayList<>();
    for (Network network : overlays(all)) {
      held.add(
          "vni "
              + network
                  .driverState()
                  .flatMap(Driver::options)
                  .orElseThrow()
                  .get("com.docker.network.driver.overlay.vxlanid_list"));
      held.add(address(network.key(), pool(network).flatMap(IpamConfig::gateway).orElseThrow()));
    }
    attachments(all)
        .forEach(on -> on.addresses().forEach(cidr -> held.add(address(on.network().key(), cidr))));
    for (Endpoint endpoint : only(Service.class, all).map(Service::endpoint).toList()) {
      endpoint
          .virtualIpsOrEmpty()
          .forEach(vip -> vip.addr().ifPresent(cidr -> held.add(address(vip.networkId(), cidr))));
      endpoint.portsOrEmpty().stream()
          .filter(port -> port.publishModeOrDefault() == PublishMode.INGRESS && !port.isDynamic())
          .forEach(port -> held.add(port.protocolOrDefault() + " " + port.publishedPortOrZero()));
    }
    only(Node.class, all)
        .flatMap(node -> node.bookkeeping().network().stream())
        .filter(part -> part.number() != 0)
        .forEach(part -> add(part, held));
    return held;
  }

  private static void add(NodeNetwork part, List<String> held) {
    held.add("node " + part.number());
    part.leases().forEach(lease -> held.add(address(lease.network().value(), lease.ip())));
    part.shares()
        .forEach((id, cidr) ->
            LongStream.rangeClosed(Subnet.of(cidr).first(), Subnet.of(cidr).last())
                .forEach(number -> held.add(address(id, Ipv4.text(number)))));
  }

  private static <T> Stream<T> only(Class<T> kind, List<StoredObject> all) {
    return all.stream().filter(kind::isInstance).map(kind::cast);
  }

  private static Stream<NetworkAttachment> attachments(List<StoredObject> all) {
    return only(Task.class, all).flatMap(task -> task.attachmentsOrEmpty().stream());
  }

  private static String address(String network, String cidr) {
    return Ipv4.withoutLength(cidr) + " on " + network;
  }

  private static Optional<IpamConfig> pool(Network network) {
    return network.ipamOptions().flatMap(IpamOptions::configs).map(pools -> pools.getFirst());
  }

  private static List<Network> overlays(List<StoredObject> all) {
    Map<NetworkId, Network> byId = new TreeMap<>();
    Stream.concat(attachments(all).map(NetworkAttachment::network), only(Network.class, all))
        .forEach(network -> byId.put(network.id(), network));
    return byId.values().stream().filter(network -> pool(network).isPresent()).toList();
  }

  /** Returns the duplicate allocations and overlapping subnets. */
  public static List<String> doubles(Stream<StoredObject> objects) {
    List<StoredObject> all = objects.toList();
    Set<String> seen = new HashSet<>();
    List<String> doubles =
        new ArrayList<>(held(all.stream()).stream().filter(one -> !seen.add(one)).toList());
    List<Subnet> subnets =
        overlays(all).stream()
            .map(network -> Subnet.of(pool(network).flatMap(IpamConfig::subnet).orElseThrow()))
            .sorted()
            .toList();
    for (int i = 1; i < subnets.size(); i++) {
      if (subnets.get(i - 1).overlaps(subnets.get(i))) {
        doubles.add("subnet " + subnets.get(i));
      }
    }
    return doubles;
  }
}
