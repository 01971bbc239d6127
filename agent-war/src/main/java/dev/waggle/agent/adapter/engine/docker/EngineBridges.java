package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.PinnedName;
import dev.waggle.agent.core.network.Site;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkForm;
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
final class EngineBridges implements Bridges {
  /** How long an unexpected network stays: another node may have created it from newer state. */
  private static final Duration SPARED = Duration.ofSeconds(30);

  /** How long an idle network stays, for the next {@code docker run --rm} or the next task. */
  private static final Duration LINGER = Duration.ofSeconds(15);

  private final NetworkForm form;
  private final OnDemandNetworks onDemand;
  private final EngineQuestions questions;
  private final NetworkRequests requests;
  private final NetworkWatch events;
  private final EngineAudit tasks;
  private final EngineDnsClients clients;
  private final HostsPins pins;
  private final FormerGateways formerGateways;

  /** When each of the swarm's networks may be removed, in nanoseconds, by the engine's ids. */
  private final Map<String, Long> removableAt = new HashMap<>();

  private final Map<NetworkId, Long> idleSinceNanos = new HashMap<>();
  private boolean checked;

  EngineBridges(
      TaskNetworks ofTasks,
      EngineQuestions questions,
      NetworkRequests requests,
      NetworkWatch events,
      EngineAudit tasks,
      EngineDnsClients clients) {
    this.form = ofTasks.form();
    this.onDemand = ofTasks.onDemand();
    this.questions = questions;
    this.requests = requests;
    this.events = events;
    this.tasks = tasks;
    this.clients = clients;
    this.pins = ofTasks.pins();
    this.formerGateways = new FormerGateways(questions);
  }

  @Override
  public void withCachedLists(Runnable calls) {
    questions.withCachedLists(calls);
  }

  @Override
  public Kept keep(Site site) {
    List<NetworkRow> rows = site.table().networks();
    try {
      if (!rows.isEmpty()) {
        events.resume();
      }
      boolean unprotected = !rows.isEmpty() && BridgeSpec.mustBeUnprotected(form, questions);
      List<BridgeSpec> wanted =
          rows.stream().map(row -> new BridgeSpec(site, row, form, unprotected)).toList();
      onDemand.follow(site.table().localNetworks());
      List<EngineNetwork> all = withoutUnwanted(site, wanted);
      Map<NetworkId, String> refusals = new HashMap<>();
      for (BridgeSpec spec : wanted) {
        if (!spec.isIdle() && EngineNetwork.find(spec.row().id(), all).isEmpty()) {
          make(spec, all).ifPresent(why -> refusals.put(spec.row().id(), why));
          questions.forgetNetworks();
          all = questions.networks(); // also after a refusal: another node may have been first
        }
      }
      events.follow(all);
      return new Kept(
          unready(wanted, all, refusals), ids(site, all), names(rows, all), blocked(wanted, all));
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public List<MemberRow> standaloneContainers(Site site) {
    try {
      return StandaloneMembers.of(site, questions);
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public Audit audit(Site site, Kept kept) {
    try {
      return tasks.of(site, kept.names());
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public Optional<DnsClients> dnsClients(Kept kept) {
    try {
      formerGateways.close(!kept.names().isEmpty());
      return kept.names().isEmpty() ? Optional.empty() : Optional.of(clients.read(kept.names()));
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  @Override
  public void pinNames(Map<TaskId, List<PinnedName>> wanted) {
    pins.keep(wanted);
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
  private List<EngineNetwork> withoutUnwanted(Site site, List<BridgeSpec> wanted) {
    List<EngineNetwork> left = new ArrayList<>();
    idleSinceNanos.keySet().retainAll(site.idle());
    site.idle().forEach(id -> idleSinceNanos.putIfAbsent(id, System.nanoTime()));
    for (EngineNetwork network : questions.networks()) {
      boolean unwanted =
          network.label(OverlayLabels.SWARM).equals(site.swarm().value())
              && wanted.stream()
                  .noneMatch(
                      spec ->
                          (spec.isMetBy(network) && !isDueToGo(spec))
                              || isNeededByStandalone(spec, network));
      if (!unwanted || isSpared(network) || !requests.remove(network)) {
        left.add(network);
      } else {
        questions.forgetNetworks();
      }
    }
    checked = true;
    removableAt
        .keySet()
        .retainAll(left.stream().map(EngineNetwork::id).collect(Collectors.toSet()));
    return left;
  }

  private boolean isDueToGo(BridgeSpec spec) {
    Long since = idleSinceNanos.get(spec.row().id());
    return since != null
        && (spec.row().isRecalledFrom(spec.site().self())
            || System.nanoTime() - since >= LINGER.toNanos());
  }

  private boolean isNeededByStandalone(BridgeSpec spec, EngineNetwork network) {
    return spec.isMetIgnoringOptions(network) && StandaloneMembers.dependOn(network, questions);
  }

  private boolean isSpared(EngineNetwork network) {
    long now = System.nanoTime();
    long until =
        removableAt.computeIfAbsent(network.id(), id -> checked ? now + SPARED.toNanos() : now);
    return until - now > 0;
  }

  /** Creates the network. Returns the engine's error if it refuses. */
  private Optional<String> make(BridgeSpec spec, List<EngineNetwork> all) {
    try {
      requests.create(EngineNetwork.freeName(spec.name(), spec.row().id(), all), spec.settings());
      return Optional.empty();
    } catch (EngineFailure.Fatal refused) {
      return Optional.of(refused.text());
    }
  }

  private static Set<String> ids(Site site, List<EngineNetwork> all) {
    return all.stream()
        .filter(network -> network.label(OverlayLabels.SWARM).equals(site.swarm().value()))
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
  private static List<String> blocked(List<BridgeSpec> wanted, List<EngineNetwork> all) {
    String names =
        wanted.stream()
            .filter(
                spec ->
                    EngineNetwork.find(spec.row().id(), all).filter(spec::isBlockedOn).isPresent())
            .map(spec -> spec.row().name())
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? List.of()
        : List.of(
            "the engine's firewall may drop packets of networks that were created before engine 28 (%s): drain this node for a moment and remove other containers from them, so that they are recreated"
                .formatted(names));
  }

  private Map<NetworkId, String> unready(
      List<BridgeSpec> wanted, List<EngineNetwork> all, Map<NetworkId, String> refusals) {
    Map<NetworkId, String> unready = new HashMap<>();
    for (BridgeSpec spec : wanted) {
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
