package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.agent.core.mesh.NameRules.QuerySource;
import dev.waggle.agent.core.names.DnsCatalog;
import dev.waggle.agent.core.names.DnsRedirect;
import dev.waggle.agent.core.names.FirstLookups;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.names.Views;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.node.dns.HostDns;
import dev.waggle.node.dns.ResolvConf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Manages DNS for one machine's containers, in steps before and after the mesh's rules change. */
final class NameService {
  private static final List<String> RELAYS = List.of(HostDns.FIRST_RELAY, HostDns.SECOND_RELAY);

  private final Resolvers resolvers;
  private final DnsRedirects dnsRedirects;
  private final BridgeRequests engine;
  private final List<String> troubles = new ArrayList<>();
  private final Set<DnsRedirect> readyDnsRedirects = new HashSet<>();
  private Optional<Dnsmasq> program = Optional.empty();
  private List<String> nameservers = List.of();
  private DnsCatalog catalog = DnsCatalog.EMPTY;
  private boolean namesPending;
  private final StartingContainers starting = new StartingContainers();

  private Optional<Views> plannedViews = Optional.empty();

  private Map<NameView, Integer> ports = Map.of();

  NameService(Path directory, BridgeRequests engine) {
    this.resolvers = new Resolvers(directory);
    this.dnsRedirects = new DnsRedirects(directory);
    this.engine = engine;
  }

  /** Starts the resolvers that are missing, and returns the rules that lead to them. */
  NameRules start(DesiredNetworks desired, MeshPlan plan, boolean repair) {
    Dnsmasq dnsmasq = program.orElseGet(Dnsmasq::ofHost);
    program = Optional.of(dnsmasq);
    if (repair) {
      nameservers = ResolvConf.ofHost().servers();
      dnsRedirects.load();
    }
    catalog = catalog.next(desired.table());
    Views views =
        new Views(
            plan,
            desired.table().services(),
            catalog,
            new Views.Host(
                engine.dnsClients(), nameservers, dnsmasq.canRefuse(), dnsRedirects.inEffect()));
    if (views.needsRefresh()) {
      engine.refresh(() -> {});
    }
    Map<String, NameView> relays = new LinkedHashMap<>();
    views.relays().forEach(relay -> relays.put(RELAYS.get(relays.size()), relay));
    relays.putAll(views.pairs());
    Set<NameView> all = new LinkedHashSet<>();
    List.of(
            views.knownSenders(),
            views.unknownSenders(),
            views.dnsRedirects(),
            relays,
            views.starting(starting.expected()))
        .forEach(some -> all.addAll(some.values()));
    ports = resolvers.start(dnsmasq, all, catalog, repair);
    plannedViews = Optional.of(views);
    readyDnsRedirects.clear();
    readyDnsRedirects.addAll(
        routes(views.dnsRedirects(), ports, dnsRedirect -> dnsRedirect).keySet());
    dnsRedirects.retain(readyDnsRedirects);
    troubles.clear();
    troubles.addAll(resolvers.troubles());
    troubles.addAll(views.troubles());
    return new NameRules(
        routes(views.knownSenders(), ports, source -> source),
        routes(
            views.unknownSenders(),
            ports,
            on -> new QuerySource(on.id(), on.subnet(), on.gateway())),
        routes(
            views.dnsRedirects(),
            ports,
            it -> new QuerySource(it.network(), it.ip(), it.gateway())),
        routes(relays, ports, address -> address),
        resolvers.ports(),
        dnsmasq.uid());
  }

  /**
   * Publishes the names. Call it once rules and neighbours make their addresses reachable.
   *
   * @return warnings about parts that have failed
   */
  List<String> publish(boolean repair) {
    namesPending = resolvers.update(program.orElseThrow(), catalog, repair);
    troubles.addAll(dnsRedirects.install(readyDnsRedirects, repair));
    plannedViews.ifPresent(this::updateFirstLookups);
    plannedViews.ifPresent(views -> engine.overrideNames(views.overrides(dnsRedirects.inEffect())));
    return List.copyOf(troubles);
  }

  StartingContainers starting() {
    return starting;
  }

  /**
   * Updates the DNS rules for containers without a {@link DnsRedirect}. Install the DNS redirects
   * first.
   */
  private void updateFirstLookups(Views views) {
    Set<Long> redirected =
        dnsRedirects.inEffect().stream().map(DnsRedirect::pid).collect(Collectors.toSet());
    views.starting(starting.expected()).keySet().stream()
        .filter(container -> redirected.contains(container.pid()))
        .forEach(container -> starting.onDnsRedirectInstalled(container.id(), container.pid()));
    starting.apply(views.firstLookups(starting.expected(), ports), nameservers);
  }

  /** Whether the last {@link #publish} has left out a resolver that was busy. */
  boolean namesPending() {
    return namesPending;
  }

  void resetCatalog() {
    catalog = DnsCatalog.EMPTY;
  }

  void remove() {
    starting.apply(FirstLookups.NONE, nameservers);
    plannedViews = Optional.empty();
    dnsRedirects.load();
    dnsRedirects.retain(Set.of());
    resolvers.remove();
    resetCatalog();
  }

  private static <A, B> Map<B, Integer> routes(
      Map<A, NameView> views, Map<NameView, Integer> ports, Function<A, B> key) {
    Map<B, Integer> routes = new LinkedHashMap<>();
    views.forEach((client, view) ->
        Optional.ofNullable(ports.get(view))
            .ifPresent(port -> routes.put(key.apply(client), port)));
    return routes;
  }
}
