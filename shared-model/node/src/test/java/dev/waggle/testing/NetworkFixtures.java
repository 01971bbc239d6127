package dev.waggle.testing;

import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.NetworkSpecBuilder;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Specs and reports for tests of networks. */
public final class NetworkFixtures {
  private NetworkFixtures() {}

  public static NetworkSpec overlay(String name) {
    return withOptions(name, Map.of());
  }

  public static NetworkSpec overlay(String name, String subnet) {
    return overlay(
        name, new IpamConfig(Optional.of(subnet), Optional.empty(), Optional.empty(), Extra.NONE));
  }

  public static NetworkSpec overlay(String name, IpamConfig config) {
    return overlay(name)
        .withIpamOptions(
            Optional.of(
                new IpamOptions(Optional.empty(), Optional.of(List.of(config)), Extra.NONE)));
  }

  public static NetworkSpec withOptions(String name, Map<String, String> options) {
    return NetworkSpecBuilder.builder()
        .name(Optional.of(name))
        .extra(Extra.NONE)
        .driverConfiguration(
            Optional.of(new Driver(Optional.of("overlay"), Optional.of(options), Extra.NONE)))
        .build();
  }

  public static NetworkSpec attachable(NetworkSpec spec) {
    return spec.withAttachable(Optional.of(true));
  }

  public static ServiceSpec on(String name, long replicas, String... networks) {
    List<NetworkAttachmentConfig> targets =
        Stream.of(networks)
            .map(target ->
                new NetworkAttachmentConfig(
                    Optional.of(target), Optional.empty(), Optional.empty(), Extra.NONE))
            .toList();
    return ServiceSpec.of(
        name,
        TaskSpec.of(ContainerSpec.of("alpine")).withNetworks(targets),
        new ServiceMode.Replicated(Optional.of(replicas)));
  }

  /**
   * @param ports pairs of the published port, 0 for any, and its target
   */
  public static ServiceSpec publishing(ServiceSpec spec, long... ports) {
    List<PortConfig> all = new ArrayList<>();
    for (int i = 0; i < ports.length; i += 2) {
      all.add(
          new PortConfig(
              Optional.empty(),
              Optional.empty(),
              Optional.of(ports[i + 1]),
              Optional.of(ports[i]),
              Optional.empty(),
              Extra.NONE));
    }
    return spec.withEndpointSpec(EndpointSpec.EMPTY.withPorts(all));
  }

  /** Returns a healthy report without a tunnel key. The address ends with the node's number. */
  public static NetworkReport report(String node) {
    return new NetworkReport(
        Optional.of(NetworkMode.MESH),
        Optional.empty(),
        "192.0.2." + node.replaceAll("\\D", ""),
        1_500,
        List.of("192.0.2.0/24"),
        Optional.empty(),
        List.of(),
        List.of(),
        0,
        List.of(),
        List.of(),
        Optional.empty(),
        List.of());
  }

  public static NodeRow nodeRow(NodeId id) {
    return new NodeRow(
        id,
        "host",
        1,
        "192.0.2.1",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        true,
        List.of(),
        false,
        List.of());
  }

  /** Returns a table of one node and one task that is still starting. */
  public static NetworkTable tableOfOneTask() {
    MemberRow task =
        standalone(1, new NetworkId("n".repeat(25)), "10.0.0.2")
            .withId("t".repeat(25))
            .withTrafficState(MemberRow.TrafficState.NOT_YET_SERVING);
    return new NetworkTable(List.of(nodeRow(task.node())), List.of(), List.of(), List.of(task));
  }

  public static MemberRow standalone(int number, NetworkId network, String ip) {
    return new MemberRow(
        String.format("%064x", number),
        Optional.empty(),
        new NodeId("0".repeat(Ids.LENGTH)),
        MemberRow.TrafficState.SERVING,
        List.of(MemberRow.Address.of(network, ip)),
        List.of("guest" + number),
        List.of(),
        List.of());
  }

  public static List<String> addresses(Task task) {
    return task.attachmentsOrEmpty().stream().flatMap(on -> on.addresses().stream()).toList();
  }
}
