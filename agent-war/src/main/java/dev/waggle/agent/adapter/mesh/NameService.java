package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.agent.core.mesh.NameRules.Asker;
import dev.waggle.agent.core.names.Catalog;
import dev.waggle.agent.core.names.Detour;
import dev.waggle.agent.core.names.FirstLookups;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.names.Views;
import dev.waggle.agent.core.network.Site;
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
  private final Detours detours;
  private final BridgeOrders engine;
  private final List<String> troubles = new ArrayList<>();
  private final Set<Detour> answered = new HashSet<>();
  private Optional<Dnsmasq> program = Optional.empty();
  private List<String> nameservers = List.of();
  private Catalog catalog = Catalog.EMPTY;
  private boolean owes;
  private final StartingGuests starting = new StartingGuests();

  /** The views computed by the last {@link #start}. */
  private Optional<Views> planned = Optional.empty();

  private Map<NameView, Integer> ports = Map.of();

  NameService(Path directory, BridgeOrders engine) {
    this.resolvers = new Resolvers(directory);
    this.detours = new Detours(directory);
    this.engine = engine;
  }

  /** Starts the resolvers that are missing, and returns the rules that lead to them. */
  NameRules start(Site site, MeshPlan plan, boolean repair) {
    Dnsmasq dnsmasq = program.orElseGet(Dnsmasq::ofHost);
    program = Optional.of(dnsmasq);
    if (repair) {
      nameservers = ResolvConf.ofHost().servers();
      detours.recall();
    }
    catalog = catalog.next(site.table());
    Views views =
        new Views(
            plan,
            site.table().services(),
            catalog,
            new Views.Host(
                engine.dnsClients(), nameservers, dnsmasq.canRefuse(), detours.inEffect()));
    if (views.missesTask()) {
      engine.refresh(() -> {});
    }
    Map<String, NameView> relays = new LinkedHashMap<>();
    views.relays().forEach(relay -> relays.put(RELAYS.get(relays.size()), relay));
    relays.putAll(views.pairs());
    Set<NameView> all = new LinkedHashSet<>();
    List.of(
            views.askers(),
            views.strangers(),
            views.detours(),
            relays,
            views.starting(starting.expected()))
        .forEach(some -> all.addAll(some.values()));
    ports = resolvers.start(dnsmasq, all, catalog, repair);
    planned = Optional.of(views);
    answered.clear();
    answered.addAll(routes(views.detours(), ports, detour -> detour).keySet());
    detours.retain(answered);
    troubles.clear();
    troubles.addAll(resolvers.troubles());
    troubles.addAll(views.troubles());
    return new NameRules(
        routes(views.askers(), ports, asker -> asker),
        routes(views.strangers(), ports, on -> new Asker(on.id(), on.subnet(), on.gateway())),
        routes(views.detours(), ports, it -> new Asker(it.network(), it.ip(), it.gateway())),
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
    owes = resolvers.tell(program.orElseThrow(), catalog, repair);
    troubles.addAll(detours.install(answered, repair));
    planned.ifPresent(this::catchFirstLookups);
    planned.ifPresent(views -> engine.pinNames(views.pins(detours.inEffect())));
    return List.copyOf(troubles);
  }

  StartingGuests starting() {
    return starting;
  }

  /** Call it after the detours are installed, because they replace the first-lookup rules. */
  private void catchFirstLookups(Views views) {
    Set<Long> detoured = detours.inEffect().stream().map(Detour::pid).collect(Collectors.toSet());
    views.starting(starting.expected()).keySet().stream()
        .filter(guest -> detoured.contains(guest.pid()))
        .forEach(guest -> starting.detoured(guest.id(), guest.pid()));
    starting.keep(views.firstLookups(starting.expected(), ports), nameservers);
  }

  /** Whether the last {@link #publish} has left out a resolver that was busy. */
  boolean owesNames() {
    return owes;
  }

  /** Drops the cached catalog, so that the next names are built from the whole table. */
  void forget() {
    catalog = Catalog.EMPTY;
  }

  void remove() {
    starting.keep(FirstLookups.NONE, nameservers);
    planned = Optional.empty();
    detours.recall();
    detours.retain(Set.of());
    resolvers.remove();
    forget();
  }

  private static <A, B> Map<B, Integer> routes(
      Map<A, NameView> views, Map<NameView, Integer> ports, Function<A, B> key) {
    Map<B, Integer> routes = new LinkedHashMap<>();
    views.forEach(
        (who, view) ->
            Optional.ofNullable(ports.get(view))
                .ifPresent(port -> routes.put(key.apply(who), port)));
    return routes;
  }
}
