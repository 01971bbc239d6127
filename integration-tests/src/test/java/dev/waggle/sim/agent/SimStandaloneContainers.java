package dev.waggle.sim.agent;

import dev.waggle.agent.core.lease.AddressUse;
import dev.waggle.agent.core.lease.AttachAnswer;
import dev.waggle.agent.core.lease.LeaseTracker;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.IdleNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.Attach.Step;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** An agent's {@link LeaseTracker}, with a client that creates standalone containers. */
public final class SimStandaloneContainers {
  private static final long POLL = 250;
  private static final long CREATE_TAKES = 1_500;

  private final Simulation world;
  private final SimHost host;
  private final Supplier<Optional<DesiredNetworks>> desired;
  private final LeaseTracker tracker = new LeaseTracker();

  SimStandaloneContainers(
      Simulation world, SimHost host, Supplier<Optional<DesiredNetworks>> desired) {
    this.world = world;
    this.host = host;
    this.desired = desired;
  }

  /** Creates a container on the network. {@code ticket} must be unique in the simulation. */
  public void create(String ticket, NetworkId network) {
    tracker.open(ticket, new Attach(network.value(), Optional.empty(), Step.CREATE), world.now());
    await(ticket, network);
  }

  private void await(String ticket, NetworkId network) {
    AttachAnswer admission = tracker.decide(ticket, desired.get(), true, world.now());
    if (admission instanceof AttachAnswer.Granted granted) {
      host.later(
          CREATE_TAKES,
          () -> {
            granted
                .ip()
                .ifPresent(ip -> host.standaloneAddresses().add(MemberRow.Address.of(network, ip)));
            tracker.complete(ticket);
          });
    } else if (admission instanceof AttachAnswer.Waiting) {
      host.later(POLL, () -> await(ticket, network));
    }
  }

  Optional<LeaseClaims> claims() {
    return desired
        .get()
        .flatMap(told -> {
          Map<NetworkId, AddressUse> found = new HashMap<>();
          LeaseTracker.networksOf(told).forEach(row -> found.put(row.id(), tenancy(row)));
          tracker.onListed(found, tracker.finishedTickets(world.now()));
          return tracker.claims(
              IdleNetworks.marked(told, tracker.awaitedNetworks()), Optional.of(told));
        });
  }

  private AddressUse tenancy(NetworkRow row) {
    return new AddressUse(
        Optional.empty(),
        host.standaloneAddresses().stream()
            .filter(at -> at.network().equals(row.id()))
            .map(at -> Optional.of(at.ip()))
            .map(ip -> new AddressUse.StandaloneEndpoint(ip, ip, AddressUse.State.ACTIVE, false))
            .toList());
  }
}
