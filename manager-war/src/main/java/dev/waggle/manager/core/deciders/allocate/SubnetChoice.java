package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.ReservedSubnets;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds subnets in the swarm's address pools.
 *
 * @param hostSubnets the subnets that the hosts use outside the swarm
 */
record SubnetChoice(Draft draft, Quarantine quarantine, Set<Subnet> hostSubnets) {
  private static final int DEFAULT_PREFIX = 24;
  private static final int ATTACHABLE_PREFIX = 22;
  private static final int LARGE_POOL_PREFIX = 16;
  private static final int EXTENSION_PREFIX = 20;
  private static final int MAX_EXTENSION_PREFIX = 26;

  List<Subnet> pools() {
    return draft
        .state()
        .cluster()
        .flatMap(Cluster::defaultAddrPool)
        .orElse(List.of("10.0.0.0/8"))
        .stream()
        .flatMap(pool -> Subnet.parse(pool).stream())
        .toList();
  }

  /**
   * Like {@link #freeFor}, but if nothing is free, ignores workers' host subnets, starting with the
   * worker that reports the most addresses. So one worker can neither block new networks nor push
   * them onto another host's subnet.
   */
  Optional<Subnet> freeDespiteWorkers(Network network) {
    return freeFor(network)
        .or(() -> {
          List<Node> workers =
              draft.state().nodes().stream()
                  .filter(node -> node.role() != Role.MANAGER && usedBy(node).findAny().isPresent())
                  .sorted(
                      Comparator.comparingLong(SubnetChoice::addressesUsed)
                          .reversed()
                          .thenComparing(Node::id))
                  .toList();
          if (ignoring(workers).freeFor(network).isEmpty()) {
            return Optional.empty();
          }
          return IntStream.rangeClosed(1, workers.size())
              .mapToObj(count -> ignoring(workers.subList(0, count)).freeFor(network))
              .flatMap(Optional::stream)
              .findFirst();
        });
  }

  private SubnetChoice ignoring(List<Node> workers) {
    Set<NodeId> ignored = workers.stream().map(Node::id).collect(Collectors.toSet());
    return new SubnetChoice(
        draft,
        quarantine,
        draft.state().nodes().stream()
            .filter(node -> !ignored.contains(node.id()))
            .flatMap(SubnetChoice::usedBy)
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  private static Stream<Subnet> usedBy(Node node) {
    return node.bookkeeping().network().stream()
        .flatMap(nodeNet -> nodeNet.reported().used().stream())
        .map(Subnet::of);
  }

  private static long addressesUsed(Node node) {
    return usedBy(node).mapToLong(subnet -> subnet.last() - subnet.first() + 1).sum();
  }

  /** Returns a free subnet. An attachable one is larger, to hold an address block per node. */
  Optional<Subnet> freeFor(Network network) {
    return Overlay.isExtension(network) ? forExtension() : ofDefaultSize(network);
  }

  /**
   * Returns a free subnet for an ingress extension. It lies at the end of a pool, away from later
   * networks, and takes at most a quarter of the pool.
   */
  Optional<Subnet> forExtension() {
    for (int length = EXTENSION_PREFIX; length <= MAX_EXTENSION_PREFIX; length++) {
      for (Subnet pool : pools()) {
        long size = new Subnet(pool.first(), length).size();
        for (long at = pool.last() + 1 - size;
            4 * size <= pool.size() && at >= pool.first();
            at -= size) {
          Subnet candidate = new Subnet(at, length);
          if (networkOverlap(candidate)
              .or(() -> ReservedSubnets.overlapping(candidate))
              .or(() -> hostOverlap(candidate))
              .isEmpty()) {
            return Optional.of(candidate);
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Subnet> ofDefaultSize(Network network) {
    int length =
        draft
            .state()
            .cluster()
            .map(cluster -> (int) cluster.subnetSize())
            .filter(size -> size > 0)
            .orElse(DEFAULT_PREFIX);
    boolean larger =
        network.spec().isAttachable()
            && length == DEFAULT_PREFIX
            && pools().stream().anyMatch(pool -> pool.length() <= LARGE_POOL_PREFIX);
    return larger ? findFree(ATTACHABLE_PREFIX).or(() -> findFree(length)) : findFree(length);
  }

  /**
   * Returns the lowest free subnet outside quarantine, which keeps the used range compact. If all
   * are quarantined, returns the one that was freed first.
   */
  private Optional<Subnet> findFree(int length) {
    SortedMap<Long, Subnet> quarantined = new TreeMap<>();
    for (Subnet pool : pools()) {
      long at = pool.first();
      while (pool.length() <= length && at <= pool.last()) {
        Subnet candidate = new Subnet(at, length);
        Optional<Subnet> obstacle =
            networkOverlap(candidate)
                .or(() -> ReservedSubnets.overlapping(candidate))
                .or(() -> hostOverlap(candidate));
        if (obstacle.isEmpty()) {
          Optional<Long> since = quarantine.freedAt(AllocatedNumber.subnet(candidate));
          if (since.isEmpty()) {
            return Optional.of(candidate);
          }
          quarantined.putIfAbsent(since.get(), candidate);
        }
        at = Math.max(candidate.last(), obstacle.orElse(candidate).last()) + 1;
      }
    }
    return quarantined.values().stream().findFirst();
  }

  Optional<Subnet> networkOverlap(Subnet subnet) {
    return draft
        .state()
        .allocations()
        .overlapping(subnet)
        .or(() -> draft.base().allocations().overlapping(subnet));
  }

  Optional<Subnet> hostOverlap(Subnet subnet) {
    return hostSubnets.stream().filter(subnet::overlaps).findFirst();
  }
}
