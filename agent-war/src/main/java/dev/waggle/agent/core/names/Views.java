package dev.waggle.agent.core.names;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.NameRules.QuerySource;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.DnsClients.Client;
import dev.waggle.agent.core.network.DnsClients.NetworkAddress;
import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.ServerPair;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Assigns each container of one machine a view: the DNS names that it can resolve. A view refuses
 * other names, so that the engine tries its next server. It forwards them only for a client without
 * a next server: a plain process, or a container that an older version created. Where the engine
 * would answer wrongly, a {@link DnsRedirect} sends the container's queries to the view first.
 */
public final class Views {
  /** Validates nameservers, so that user input cannot inject resolver options. */
  private static final Pattern IPV6 =
      Pattern.compile("[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}(%[\\w.-]+)?");

  /**
   * Each DNS redirect costs a process. Beyond this number, incomplete answers no longer justify
   * one.
   */
  private static final int MAX_DNS_REDIRECTS = 64;

  private final Map<NetworkId, NetworkRow> networks = new LinkedHashMap<>();
  private final DnsCatalog catalog;
  private final Host host;
  private final HiddenNames hidden;
  private final Map<QuerySource, NameView> knownSenders = new LinkedHashMap<>();
  private final Map<NetworkRow, NameView> unknownSenders = new LinkedHashMap<>();
  private final Map<DnsRedirect, NameView> dnsRedirects = new LinkedHashMap<>();
  private final Map<String, Client> standalone = new LinkedHashMap<>();
  private final Set<String> troubles = new TreeSet<>();
  private final PairRelays pairRelays = new PairRelays();
  private final Map<Client, List<HostsEntry>> overrides = new HashMap<>();
  private boolean needsRefresh;

  /**
   * The properties of the machine on which the views depend.
   *
   * @param engine empty without an engine, and until it has answered
   * @param nameservers of the host
   * @param canRefuse whether its resolver tells a known name's missing records from an unknown name
   * @param redirected the DNS redirects that are in effect
   */
  public record Host(
      Optional<DnsClients> engine,
      List<String> nameservers,
      boolean canRefuse,
      Set<DnsRedirect> redirected) {}

  public Views(MeshPlan plan, List<ServiceRow> services, DnsCatalog catalog, Host host) {
    plan.networks().forEach(network -> networks.put(network.id(), network));
    this.catalog = catalog;
    this.host = host;
    this.hidden = new HiddenNames(plan.networks(), plan.localMembers());
    Map<String, Client> clientsById = new LinkedHashMap<>();
    host.engine()
        .map(engine -> engine.containers().stream())
        .orElseGet(
            () -> plan.localMembers().stream().map(Client::of).filter(client -> !client.task()))
        .filter(client -> !overlays(client).isEmpty())
        // If two containers share an address, the running one comes last and wins.
        .sorted(Comparator.comparing(client -> client.pid() > 0))
        .forEach(client -> clientsById.put(client.id(), client));
    List<MemberRow> tasks =
        plan.localMembers().stream().filter(row -> row.service().isPresent()).toList();
    standalone.putAll(clientsById);
    tasks.forEach(task -> standalone.remove(task.id()));
    plan.networks().stream().filter(NetworkRow::attachable).forEach(this::unknownSenders);
    standalone
        .values()
        .forEach(container -> addClient(container, Optional.empty(), withoutGateways(container)));
    Map<ServiceId, String> stacks = new HashMap<>();
    services.forEach(row -> row.stack().ifPresent(stack -> stacks.put(row.id(), stack)));
    tasks.forEach(row ->
        addTask(
            row, Optional.ofNullable(clientsById.get(row.id())), row.service().map(stacks::get)));
    if (!networks.isEmpty()) {
      host.engine()
          .map(DnsClients::containers)
          .orElse(List.of())
          .forEach(client -> pairRelays.add(client, addresses(client)));
    }
    knownSenders.putAll(pairRelays.bySender());
  }

  public Map<QuerySource, NameView> knownSenders() {
    return knownSenders;
  }

  /** The view for unknown senders: a standalone container may query before the agent sees it. */
  public Map<NetworkRow, NameView> unknownSenders() {
    return unknownSenders;
  }

  public Map<DnsRedirect, NameView> dnsRedirects() {
    return dnsRedirects;
  }

  /** Returns the views of the given standalone containers that will need a DNS redirect. */
  public Map<Client, NameView> starting(Set<String> ids) {
    Map<Client, NameView> starting = new LinkedHashMap<>();
    standalone.values().stream()
        .filter(container -> canRefuse() && ids.contains(container.id()) && lacksGateway(container))
        .forEach(container ->
            starting.put(
                container, view(overlays(container), Optional.empty()).linking(container.links())));
    return starting;
  }

  /**
   * Returns the first-lookup rules for the given standalone containers.
   *
   * @param ports the ports of the running resolvers
   */
  public FirstLookups firstLookups(Set<String> ids, Map<NameView, Integer> ports) {
    Map<Client, NameView> starting = starting(ids);
    return FirstLookups.of(
        starting.values(),
        starting.keySet().stream()
            .flatMap(container -> addresses(container).values().stream())
            .toList(),
        catalog,
        ports);
  }

  /** The views that pass queries on to the host's first nameserver, and to its others. */
  public List<NameView> relays() {
    List<String> all = usable(host.nameservers());
    // Without a bridge the host lacks the address that resolvers listen at.
    return host.engine().isEmpty() || networks.isEmpty()
        ? List.of()
        : List.of(
            NameView.relay(all.subList(0, Math.min(1, all.size()))),
            NameView.relay(all.size() > 1 ? all.subList(1, all.size()) : all));
  }

  /** The relay of each {@link ServerPair} that has an address to itself. */
  public Map<String, NameView> pairs() {
    return pairRelays.byAddress();
  }

  /** Returns the {@code /etc/hosts} overrides for the tasks whose DNS redirect is not in effect. */
  public Map<TaskId, List<HostsEntry>> overrides(Set<DnsRedirect> inEffect) {
    Set<Long> redirected = inEffect.stream().map(DnsRedirect::pid).collect(Collectors.toSet());
    return overrides.entrySet().stream()
        .filter(override ->
            override.getKey().task()
                && !redirected.contains(override.getKey().pid())
                && !override.getValue().isEmpty())
        .collect(
            Collectors.toMap(override -> new TaskId(override.getKey().id()), Map.Entry::getValue));
  }

  public Set<String> troubles() {
    return troubles;
  }

  /**
   * Whether a task needs a DNS redirect, and the engine had not started it when it last answered.
   */
  public boolean needsRefresh() {
    return needsRefresh;
  }

  private void unknownSenders(NetworkRow network) {
    List<Client> expected =
        standalone.values().stream()
            .filter(container ->
                container.places().contains(new NetworkAddress(network.id(), Optional.empty())))
            .toList();
    NameView view =
        view(
            Stream.concat(
                    Stream.of(network), expected.stream().flatMap(it -> overlays(it).stream()))
                .distinct()
                .toList(),
            Optional.empty());
    // A running container counts too: it may restart with another address.
    boolean forwards =
        !canRefuse()
            || standalone.values().stream()
                .anyMatch(container ->
                    overlays(container).contains(network) && hasOnlyGateway(container));

    // Never forward on an internal network, where any container could pose as an unknown sender.
    unknownSenders.put(
        network,
        forwards && !network.internal() ? view.forwarding(servers(List.of()), List.of()) : view);
  }

  /** Prefers the running container: a user may have connected it to further networks. */
  private void addTask(MemberRow row, Optional<Client> running, Optional<String> stack) {
    Client planned = Client.of(row);
    boolean wantsDnsRedirect = addClient(running.orElse(planned), stack, withoutGateways(planned));
    needsRefresh |=
        wantsDnsRedirect
            && running.isEmpty()
            && row.trafficState() != MemberRow.TrafficState.LEAVING;
  }

  /**
   * @param configured the nameservers that the user has set for the container
   * @return whether the container needs a DNS redirect
   */
  private boolean addClient(Client client, Optional<String> stack, List<String> configured) {
    NameView view = view(overlays(client), stack).linking(client.links());
    NameView forwarding = forwarding(view, client, configured);
    assignView(client, !canRefuse() || hasOnlyGateway(client) ? forwarding : view);
    if (view.networks().isEmpty()) {
      return false;
    }
    if (host.engine().isPresent() && client.task() && client.pid() == 0) {
      pairRelays.expect(
          configured.isEmpty() ? host.engine().get().nameservers() : configured, addresses(client));
    }
    if (lacksGateway(client)) {
      if (dnsRedirect(client, view).filter(host.redirected()::contains).isEmpty()) {
        // Until the redirect: some engines send queries from the container's own address.
        for (String server :
            servers(configured).stream().filter(it -> Ipv4.parse(it).isPresent()).toList()) {
          addresses(client)
              .forEach(
                  (on, ip) -> knownSenders.put(new QuerySource(on.id(), ip, server), forwarding));
        }
      }
      return true;
    }
    if (host.engine().isEmpty()) {
      return false;
    }
    Set<NetworkId> on = overlays(client).stream().map(NetworkRow::id).collect(Collectors.toSet());
    Optional<String> warning = hidden.warning(on, catalog.zone(view));
    warning.ifPresent(troubles::add);
    // Containers from an older version keep resolving the name as they always have.
    boolean wanted =
        warning.isPresent()
            || (dnsRedirects.size() < MAX_DNS_REDIRECTS
                && !hasOnlyGateway(client)
                && hidden.isIncomplete(on, catalog.zone(view), client.task()));
    if (wanted && canRefuse()) {
      overrides.put(client, hidden.overrides(on, catalog.zone(view)));
      dnsRedirect(client, view);
    }
    return wanted && canRefuse();
  }

  /** Whether the first nameserver is not a gateway. Unknown, so false, for an unstarted task. */
  private boolean lacksGateway(Client client) {
    return (!client.task() || client.pid() > 0)
        && (client.dns().isEmpty() || withoutGateways(client).contains(client.dns().getFirst()));
  }

  private Optional<DnsRedirect> dnsRedirect(Client client, NameView view) {
    Optional<DnsRedirect> dnsRedirect =
        addresses(client).entrySet().stream()
            .filter(at -> canRefuse() && client.pid() > 0 && !at.getKey().ingress())
            .findFirst()
            .map(at ->
                new DnsRedirect(
                    client.pid(), at.getKey().id(), at.getValue(), at.getKey().gateway()));
    Zone zone = catalog.zone(view);
    // The engine still resolves the names of the container's own Compose project.
    List<String> except =
        client.neighbours().stream().filter(name -> !zone.winners(name).isEmpty()).toList();
    dnsRedirect.ifPresent(
        it -> dnsRedirects.put(it, view.forwarding(List.of(it.engine()), except)));
    return dnsRedirect;
  }

  private void assignView(Client client, NameView view) {
    if (!view.networks().isEmpty() || !view.outside().isEmpty() || !client.task()) {
      addresses(client)
          .forEach((on, ip) -> knownSenders.put(new QuerySource(on.id(), ip, on.gateway()), view));
    }
  }

  private boolean canRefuse() {
    return host.canRefuse() && host.engine().isPresent();
  }

  private boolean hasOnlyGateway(Client client) {
    return (!client.task() || client.pid() > 0)
        && !client.dns().isEmpty()
        && withoutGateways(client).isEmpty();
  }

  /** Drops gateways from the nameservers: forwarding to one would query the host's port 53. */
  private List<String> withoutGateways(Client client) {
    List<String> gateways = overlays(client).stream().map(NetworkRow::gateway).toList();
    return ServerPair.withoutRelay(client.dns()).stream()
        .filter(server -> !gateways.contains(server))
        .toList();
  }

  private NameView forwarding(NameView view, Client client, List<String> configured) {
    boolean hasEgress =
        client.hasUplink() || !overlays(client).stream().allMatch(NetworkRow::internal);
    return hasEgress ? view.forwarding(servers(configured), List.of()) : view;
  }

  /** Returns the container's nameservers, else the engine's. Relays, or none, mean the host's. */
  private List<String> servers(List<String> configured) {
    boolean relayed = configured.stream().anyMatch(server -> server.startsWith("169.254.187."));
    return usable(
        Stream.of(
                relayed ? host.nameservers() : configured,
                host.engine().map(DnsClients::nameservers).orElse(List.of()))
            .filter(servers -> !servers.isEmpty())
            .findFirst()
            .orElse(host.nameservers()));
  }

  static List<String> usable(List<String> servers) {
    return servers.stream()
        .filter(one -> Ipv4.parse(one).isPresent() || IPV6.matcher(one).matches())
        .toList();
  }

  private List<NetworkRow> overlays(Client client) {
    List<NetworkRow> overlays = new ArrayList<>();
    client
        .places()
        .forEach(at -> Optional.ofNullable(networks.get(at.network())).ifPresent(overlays::add));
    return overlays;
  }

  private Map<NetworkRow, String> addresses(Client client) {
    Map<NetworkRow, String> addresses = new LinkedHashMap<>();
    for (NetworkAddress place : client.places()) {
      Optional.ofNullable(networks.get(place.network()))
          .ifPresent(network -> place.ip().ifPresent(ip -> addresses.put(network, ip)));
    }
    return addresses;
  }

  private static NameView view(List<NetworkRow> overlays, Optional<String> stack) {
    List<NetworkId> configured =
        overlays.stream()
            .filter(network -> !network.ingress())
            .sorted(Comparator.comparing(NetworkRow::name))
            .map(NetworkRow::id)
            .toList();
    return NameView.of(configured, configured.isEmpty() ? Optional.empty() : stack);
  }
}
