package dev.waggle.model.object.service;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.ServiceSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/** A service's allocated endpoint: its published ports and virtual IPs. */
@RecordBuilder
public record Endpoint(
    EndpointSpec spec, Optional<List<PortConfig>> ports, Optional<List<VirtualIp>> virtualIps)
    implements EndpointBuilder.With {
  public Endpoint {
    ports = ports.map(Copies::of);
    virtualIps = virtualIps.map(Copies::of);
  }

  public static final Endpoint EMPTY =
      new Endpoint(EndpointSpec.EMPTY, Optional.empty(), Optional.empty());

  /**
   * Returns the endpoint for that spec. It keeps the VIPs and the dynamic ports that were
   * allocated, and is empty if the spec has neither ports nor networks.
   */
  public Endpoint forSpec(ServiceSpec service) {
    EndpointSpec requested = service.endpointSpec().orElse(EndpointSpec.EMPTY);
    Optional<List<PortConfig>> wanted = requested.ports().filter(all -> !all.isEmpty());
    return wanted.isEmpty() && service.taskNetworks().isEmpty()
        ? EMPTY
        : new Endpoint(requested, wanted.map(this::reusePorts), virtualIps);
  }

  private List<PortConfig> reusePorts(List<PortConfig> wanted) {
    Set<List<Object>> explicit =
        wanted.stream().map(Endpoint::publishedKey).collect(Collectors.toSet());
    Map<List<Object>, Queue<Long>> allocated = new HashMap<>();
    portsOrEmpty().stream()
        .filter(port ->
            port.publishModeOrDefault() == PublishMode.INGRESS
                && !port.isDynamic()
                && !explicit.contains(publishedKey(port)))
        .forEach(port ->
            allocated
                .computeIfAbsent(targetKey(port), _ -> new ArrayDeque<>())
                .add(port.publishedPortOrZero()));
    return wanted.stream()
        .map(port ->
            port.isDynamic()
                ? port.withPublishedPort(
                    Optional.ofNullable(allocated.get(targetKey(port))).map(Queue::poll))
                : port)
        .toList();
  }

  private static List<Object> publishedKey(PortConfig port) {
    return List.of(port.protocolOrDefault(), port.publishedPortOrZero());
  }

  private static List<Object> targetKey(PortConfig port) {
    return List.of(port.name().orElse(""), port.protocolOrDefault(), port.targetPortOrZero());
  }

  /** The service's virtual IP on the network, in CIDR form. */
  public Optional<String> vipOn(NetworkId network) {
    return virtualIpsOrEmpty().stream()
        .filter(vip -> vip.networkId().equals(network.value()))
        .findFirst()
        .flatMap(VirtualIp::addr);
  }

  public List<PortConfig> portsOrEmpty() {
    return ports.orElse(List.of());
  }

  public List<VirtualIp> virtualIpsOrEmpty() {
    return virtualIps.orElse(List.of());
  }
}
