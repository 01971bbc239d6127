package dev.waggle.manager.core.state;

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
import dev.waggle.model.object.service.VirtualIp;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PortProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An allocated number, such as an address, port or VNI, that belongs to a stored object.
 *
 * @param space the namespace in which it is unique, such as the addresses of one network
 */
public record AllocatedNumber(String space, long number) {
  public static final String VNIS = "vnis";
  public static final String SUBNETS = "subnets";
  public static final String NODE_NUMBERS = "nodes";

  /** The space of the machines' own addresses: a network may lie on their subnet. */
  public static final String MACHINES = "machines";

  public static final String STANDALONE_SUFFIX = "/guests";
  private static final int PREFIX_LENGTHS = 64;

  /** The space of the addresses of tasks, services, nodes and leases. */
  public static String addresses(NetworkId network) {
    return network.value();
  }

  /** The space of a network's per-node address ranges (slices), by their first address. */
  public static String slices(NetworkId network) {
    return network.value() + "/slices";
  }

  /** The space of standalone containers' addresses, which engines and users choose. */
  public static String standalone(NetworkId network) {
    return addresses(network) + STANDALONE_SUFFIX;
  }

  public static String ports(PortProtocol protocol) {
    return protocol.name();
  }

  /** Subnets are numbered in the order of their first addresses. */
  public static AllocatedNumber subnet(Subnet subnet) {
    return new AllocatedNumber(SUBNETS, subnet.first() * PREFIX_LENGTHS + subnet.length());
  }

  /** Returns the number for a node's share of a network: a single address or a slice. */
  public static AllocatedNumber share(NetworkId network, Subnet share) {
    return new AllocatedNumber(
        share.size() == 1 ? addresses(network) : slices(network), share.first());
  }

  static Subnet subnetOf(long number) {
    return new Subnet(number / PREFIX_LENGTHS, (int) (number % PREFIX_LENGTHS));
  }

  /**
   * Lists the object's numbers. A task also holds its networks' subnets and VNIs, because it may
   * still run after a network is removed.
   */
  public static List<AllocatedNumber> of(StoredObject object) {
    List<AllocatedNumber> held = new ArrayList<>();
    if (object instanceof Task task) {
      for (NetworkAttachment attachment : task.attachmentsOrEmpty()) {
        attachment.addresses().forEach(cidr -> held.add(address(attachment.network().id(), cidr)));
        held.addAll(of(attachment.network()));
      }
    } else if (object instanceof Service service) {
      add(service.endpoint(), held);
    } else if (object instanceof Node node) {
      node.bookkeeping().network().ifPresent(nodeNet -> add(nodeNet, held));
    } else if (object instanceof Network network) {
      Overlay.of(network).ifPresent(overlay -> held.add(subnet(overlay.subnet())));
      Overlay.vniOf(network).ifPresent(vni -> held.add(new AllocatedNumber(VNIS, vni)));
    }
    return held;
  }

  private static void add(Endpoint endpoint, List<AllocatedNumber> held) {
    for (VirtualIp vip : endpoint.virtualIpsOrEmpty()) {
      vip.addr().ifPresent(cidr -> held.add(address(new NetworkId(vip.networkId()), cidr)));
    }
    for (PortConfig port : endpoint.portsOrEmpty()) {
      if (port.publishedPortOrZero() != 0) {
        held.add(new AllocatedNumber(ports(port.protocolOrDefault()), port.publishedPortOrZero()));
      }
    }
  }

  private static void add(NodeNetwork nodeNet, List<AllocatedNumber> held) {
    if (nodeNet.number() != 0) {
      held.add(new AllocatedNumber(NODE_NUMBERS, nodeNet.number()));
    }
    nodeNet.shares().forEach((id, cidr) -> held.add(share(new NetworkId(id), Subnet.of(cidr))));
    nodeNet.leases().forEach(lease -> held.add(address(lease.network(), lease.ip())));
    Stream.concat(
            Stream.of(nodeNet.reported().address()), nodeNet.reported().otherAddresses().stream())
        .flatMapToLong(address -> Ipv4.parse(address).stream())
        .forEach(address -> held.add(new AllocatedNumber(MACHINES, address)));
    nodeNet.reported().standaloneContainers().stream()
        .flatMap(container -> container.addresses().stream())
        .forEach(
            at -> held.add(new AllocatedNumber(standalone(at.network()), Ipv4.number(at.ip()))));
  }

  private static AllocatedNumber address(NetworkId network, String cidr) {
    return new AllocatedNumber(addresses(network), Ipv4.number(Ipv4.withoutLength(cidr)));
  }

  /**
   * Returns whether a change leaves the object's allocated numbers unchanged, without listing them.
   */
  public static boolean isUnchanged(Optional<StoredObject> before, Optional<StoredObject> after) {
    return before
        .flatMap(AllocatedNumber::allocatedPart)
        .equals(after.flatMap(AllocatedNumber::allocatedPart));
  }

  private static Optional<?> allocatedPart(StoredObject object) {
    if (object instanceof Task task) {
      return task.networksAttachments();
    } else if (object instanceof Service service) {
      return Optional.of(service.endpoint());
    } else if (object instanceof Node node) {
      return node.bookkeeping().network();
    }
    return object instanceof Network ? Optional.of(object) : Optional.empty();
  }
}
