package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.object.service.VirtualIp;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.ResolutionMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Allocates a service's VIPs and dynamic published ports. */
record ServiceAllocation(Draft draft, Pools pools) {
  /** Allocates as much as is available, and returns the shortages. */
  List<Shortage> reconcile(Service service) {
    ServiceSpec spec = service.spec();
    Endpoint endpoint = service.endpoint().forSpec(spec);
    List<Shortage> shortages = new ArrayList<>();
    List<VirtualIp> vips = new ArrayList<>();
    if (endpoint.spec().modeOrDefault() == ResolutionMode.VIP) {
      for (NetworkAttachment on :
          NetworkTargets.attachments(draft.state(), spec.taskNetworks(), spec.endpointSpec())) {
        Network network =
            on.network().spec().isIngress() ? ingress(service).orElse(on.network()) : on.network();
        vips.add(new VirtualIp(network.id().value(), vip(service, network, shortages)));
      }
    }
    List<PortConfig> ports = new ArrayList<>();
    for (PortConfig port : endpoint.portsOrEmpty()) {
      PortConfig requested = endpoint.spec().portsOrEmpty().get(ports.size());
      ports.add(requested.isDynamic() && needsNumber(port) ? allocatePort(port, shortages) : port);
    }
    draft.put(
        service.withEndpoint(
            new Endpoint(
                endpoint.spec(),
                Optional.of(ports).filter(all -> !all.isEmpty()),
                Optional.of(vips).filter(all -> !all.isEmpty()))));
    return shortages;
  }

  /** Whether the service is fully allocated and unchanged in this round. */
  boolean isAllocated(Service service) {
    return !draft.hasChanged(service)
        && service.endpoint().portsOrEmpty().stream().noneMatch(PortConfig::isDynamic)
        && service.endpoint().virtualIpsOrEmpty().stream()
            .allMatch(vip ->
                draft
                    .state()
                    .networks()
                    .get(new NetworkId(vip.networkId()))
                    .flatMap(Overlay::of)
                    .filter(overlay -> vip.addr().filter(overlay::has).isEmpty())
                    .isEmpty());
  }

  /** Returns the ingress network on which the service has a VIP, or can get one. */
  private Optional<Network> ingress(Service service) {
    return draft.state().allocations().ingressOverlays().stream()
        .filter(overlay -> service.endpoint().vipOn(overlay.id()).filter(overlay::has).isPresent())
        .findFirst()
        .or(() -> pools.ingress(Optional.of(service.id())))
        .map(Overlay::network);
  }

  private Optional<String> vip(Service service, Network network, List<Shortage> shortages) {
    return Overlay.of(network)
        .flatMap(overlay -> {
          Optional<String> vip =
              service
                  .endpoint()
                  .vipOn(network.id())
                  .filter(overlay::has)
                  .or(() -> pools.addresses(overlay).take(service.id()).map(overlay::cidr));
          if (vip.isEmpty()) {
            shortages.add(Shortage.ofAddresses(overlay, pools.addresses(overlay)));
          }
          return vip;
        });
  }

  /** Whether the port has no number, or a duplicate, which an older manager may have allowed. */
  private boolean needsNumber(PortConfig port) {
    return port.isDynamic()
        || draft
            .state()
            .allocations()
            .isShared(AllocatedNumber.ports(port.protocolOrDefault()), port.publishedPortOrZero());
  }

  private PortConfig allocatePort(PortConfig port, List<Shortage> shortages) {
    Optional<Long> number = pools.ports(port.protocolOrDefault()).take();
    if (number.isEmpty()) {
      shortages.add(Shortage.ofPorts(port.protocolOrDefault()));
    }
    return port.withPublishedPort(number);
  }
}
