package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import dev.waggle.protocol.network.MemberRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The DNS settings of an engine's containers on overlay networks.
 *
 * @param nameservers those in the engine's own configuration
 * @param containers running tasks, and all standalone containers that are or were on an overlay
 */
public record DnsClients(List<String> nameservers, List<Client> containers) {
  public DnsClients {
    nameservers = Copies.of(nameservers);
    containers = Copies.of(containers);
  }

  /**
   * One container.
   *
   * @param id the task id, or the container id of a standalone container
   * @param pid of its first process; 0 unless it runs
   * @param dns the servers that it was created with
   * @param hasUplink whether it is on a network that is neither an overlay nor internal
   * @param neighbours the names of the containers on its non-overlay networks
   * @param links by alias, the names of its {@code --link}s
   */
  public record Client(
      String id,
      boolean task,
      long pid,
      List<NetworkAddress> places,
      List<String> dns,
      boolean hasUplink,
      List<String> neighbours,
      Map<String, String> links) {
    public Client {
      places = Copies.of(places);
      dns = Copies.of(dns);
      neighbours = Copies.of(neighbours);
      links = Copies.of(links);
    }

    /** Builds a client from the network table alone, without asking the engine. */
    public static Client of(MemberRow member) {
      return new Client(
          member.id(),
          member.service().isPresent(),
          0,
          member.addresses().stream()
              .map(at -> new NetworkAddress(at.network(), Optional.of(at.ip())))
              .toList(),
          member.nameservers(),
          false,
          List.of(),
          Map.of());
    }
  }

  /**
   * A container's endpoint on one overlay network.
   *
   * @param ip empty if the engine chooses it at the start
   */
  public record NetworkAddress(NetworkId network, Optional<String> ip) {}
}
