package dev.waggle.agent.adapter.engine.docker.network;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The bridge networks of a Docker Engine, one for each overlay. Nodes may share the engine. */
public final class EngineBridges implements Bridges {
  /** How long an unexpected network stays: another node may have created it from newer state. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

  /** How long an idle network stays, for the next {@code docker run --rm} or the next task. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

  private final NetworkMode mode;
  private final OnDemandNetworks onDemand;
  private final EngineQueries queries;
  private final NetworkRequests requests;
  private final NetworkWatch events;
  private final EngineAudit auditor;
  private final EngineDnsClients clients;
  private final HostsOverrides overrides;
  private final FormerGateways formerGateways;

  /** When each of the swarm's networks may be removed, in nanoseconds, by the engine's ids. */
  private final Map<String, Long> removableAt = new HashMap<>();

  private final Map<NetworkId, Long> idleSinceNanos = new HashMap<>();
  private boolean hasCheckedOnce;

  public EngineBridges(
      TaskNetworks taskNetworks,
      EngineQueries queries,
      NetworkRequests requests,
      NetworkWatch events,
      EngineAudit auditor,
      EngineDnsClients clients) {
    this.mode = taskNetworks.mode();
    this.onDemand = taskNetworks.onDemand();
    this.queries = queries;
    this.requests = requests;
    this.events = events;
    this.auditor = auditor;
    this.clients = clients;
    this.overrides = taskNetworks.overrides();
    this.formerGateways = new FormerGateways(queries);
  }

  @Override
  public void withCachedLists(Runnable calls) {
    queries.withCachedLists(calls);
  }

  @Override
  public Reconciled reconcile(DesiredNetworks wanted) {
    List<NetworkRow> rows = wanted.table().networks();
    try {
      if (!rows.isEmpty()) {
        events.subscribe();
      }
      boolean unprotected = !rows.isEmpty() && BridgeSpec.mustBeUnprotected(mode, queries);
      List<BridgeSpec> desired =
          rows.stream().map(row -> new BridgeSpec(wanted, row, mode, unprotected)).toList();
      onDemand.setAttachable(wanted.table().localNetworks());
      List<EngineNetwork> all = removeUnwanted(wanted, desired);
      Map<NetworkId, String> refusals = new HashMap<>();
      for (BridgeSpec spec : desired) {
        if (!spec.isIdle() && EngineNetwork.find(spec.row().id(), all).isEmpty()) {
          create(spec, all).ifPresent(why -> refusals.put(spec.row().id(), why));
          queries.invalidateNetworks();
          all = queries.networks(); // also after a refusal: another node may have been first
        }
      }
      events.setNetworks(all);
      return new Reconciled(
          whyUnready(desired, all, refusals),
          ids(wanted, all),
          names(rows, all),
          blockedWarning(desired, all));
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public List<MemberRow> standaloneContainers(DesiredNetworks wanted) {
    try {
      return StandaloneMembers.of(wanted, queries);
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public Audit audit(DesiredNetworks wanted, Reconciled kept) {
    try {
      return auditor.of(wanted, kept.names());
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public Optional<DnsClients> dnsClients(Reconciled kept) {
    try {
      formerGateways.blockQueries(!kept.names().isEmpty());
      return kept.names().isEmpty() ? Optional.empty() : Optional.of(clients.read(kept.names()));
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public void overrideNames(Map<TaskId, List<HostsEntry>> desired) {
    overrides.setOverrides(desired);
  }

  @Override
  public boolean needsFirewallRules() {
    return false;
  }

  @Override
  public void watch(Runnable changed) {
    events.setListener(changed);
  }

  @Override
  public void whenWatchBreaks(Runnable broken) {
    events.whenBroken(broken);
  }

  @Override
  public void close() {
    events.end();
  }

  /** Removes the swarm's outdated and unneeded networks, and returns the remaining networks. */
  private List<EngineNetwork> removeUnwanted(DesiredNetworks wanted, List<BridgeSpec> desired) {
    List<EngineNetwork> remaining = new ArrayList<>();
    idleSinceNanos.keySet().retainAll(wanted.idle());
    wanted.idle().forEach(id -> idleSinceNanos.putIfAbsent(id, System.nanoTime()));
    for (EngineNetwork network : queries.networks()) {
      boolean unwanted =
          network.label(OverlayLabels.SWARM).equals(wanted.swarm().value())
              && desired.stream()
                  .noneMatch(spec ->
                      (spec.isMetBy(network) && !hasExpired(spec))
                          || isNeededByStandalone(spec, network));
      if (!unwanted || isInGracePeriod(network) || !requests.remove(network)) {
        remaining.add(network);
      } else {
        queries.invalidateNetworks();
      }
    }
    hasCheckedOnce = true;
    removableAt
        .keySet()
        .retainAll(remaining.stream().map(EngineNetwork::id).collect(Collectors.toSet()));
    return remaining;
  }

  private boolean hasExpired(BridgeSpec spec) {
    Long since = idleSinceNanos.get(spec.row().id());
    return since != null
        && (spec.row().isRecalledFrom(spec.desired().self())
            || System.nanoTime() - since >= IDLE_TIMEOUT.toNanos());
  }

  private boolean isNeededByStandalone(BridgeSpec spec, EngineNetwork network) {
    return spec.isMetIgnoringOptions(network) && StandaloneMembers.anyNeeds(network, queries);
  }

  private boolean isInGracePeriod(EngineNetwork network) {
    long now = System.nanoTime();
    long until =
        removableAt.computeIfAbsent(
            network.id(), _ -> hasCheckedOnce ? now + GRACE_PERIOD.toNanos() : now);
    return until - now > 0;
  }

  /** Creates the network. Returns the engine's error if it refuses. */
  private Optional<String> create(BridgeSpec spec, List<EngineNetwork> all) {
    try {
      requests.create(EngineNetwork.freeName(spec.name(), spec.row().id(), all), spec.settings());
      return Optional.empty();
    } catch (EngineFailure.Fatal refused) {
      return Optional.of(refused.text());
    }
  }

  private static Set<String> ids(DesiredNetworks wanted, List<EngineNetwork> all) {
    return all.stream()
        .filter(network -> network.label(OverlayLabels.SWARM).equals(wanted.swarm().value()))
        .map(EngineNetwork::id)
        .collect(Collectors.toSet());
  }

  private static Map<String, NetworkId> names(List<NetworkRow> rows, List<EngineNetwork> all) {
    Map<String, NetworkId> names = new HashMap<>();
    for (NetworkRow row : rows) {
      EngineNetwork.find(row.id(), all).ifPresent(found -> names.put(found.name(), row.id()));
    }
    return names;
  }

  /** Returns one warning for all blocked networks: an engine upgrade affects many at once. */
  private static List<String> blockedWarning(List<BridgeSpec> desired, List<EngineNetwork> all) {
    String names =
        desired.stream()
            .filter(spec ->
                EngineNetwork.find(spec.row().id(), all).filter(spec::isBlockedOn).isPresent())
            .map(spec -> spec.row().name())
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? List.of()
        : List.of(
            "the engine's firewall may drop packets of networks that were created before engine 28 (%s): drain this node for a moment and remove other containers from them, so that they are recreated"
                .formatted(names));
  }

  private Map<NetworkId, String> whyUnready(
      List<BridgeSpec> desired, List<EngineNetwork> all, Map<NetworkId, String> refusals) {
    Map<NetworkId, String> unready = new HashMap<>();
    for (BridgeSpec spec : desired) {
      NetworkRow row = spec.row();
      Optional<EngineNetwork> found = EngineNetwork.find(row.id(), all);
      if (found.isEmpty() && spec.isIdle()) {
        continue;
      }
      if (found.isEmpty()) {
        String why = refusals.getOrDefault(row.id(), "it was just removed outside of the swarm");
        unready.put(row.id(), "the engine has no network for " + row.subnet() + ": " + why);
      } else if (spec.isMetIgnoringOptions(found.get())) {
        removableAt.put(found.get().id(), System.nanoTime());
      } else if (!spec.isUsable(found.get())) {
        unready.put(
            row.id(),
            "the engine's network %s still has the subnet %s: stop the containers on it"
                .formatted(found.get().name(), found.get().subnet()));
      }
    }
    return unready;
  }
}
