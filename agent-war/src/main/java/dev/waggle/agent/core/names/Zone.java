package dev.waggle.agent.core.names;

import dev.waggle.agent.core.names.NetworkNames.Claim;
import dev.waggle.agent.core.names.NetworkNames.Kind;
import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.model.id.NetworkId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The DNS records of one {@link NameView}. If several owners claim a name, the client's own stack
 * wins, even while its service has no task. Ties share the name. Equal zones answer alike.
 */
public final class Zone {
  private final NameView view;
  private final List<NetworkNames> networks;

  Zone(NameView view, List<NetworkNames> networks) {
    this.view = view;
    this.networks = networks;
  }

  /** Returns a name's addresses, ignoring case; none if it is unknown. */
  public List<String> addresses(String name) {
    return ZoneFiles.addresses(winners(name.toLowerCase(Locale.ROOT)));
  }

  public ZoneFiles files() {
    return files(names());
  }

  Set<String> names() {
    Set<String> names = new LinkedHashSet<>();
    networks.forEach(network -> network.names().forEach(names::add));
    names.addAll(links());
    return names;
  }

  /**
   * Returns the {@link ZoneFiles#parts} that may differ from an earlier zone, with empty text for a
   * removed part. Returns empty if the zones have different views or networks, or have links.
   */
  public Optional<Map<Integer, String>> partsSince(Zone before) {
    if (!hasSameScope(before) || !view.links().isEmpty()) {
      return Optional.empty();
    }
    Set<Integer> parts = new TreeSet<>();
    for (String name : namesSince(before)) {
      CollectionDiff.between(before.addresses(name), addresses(name), Comparator.naturalOrder())
          .net(Comparator.naturalOrder())
          .items()
          .forEach(ip -> parts.add(ZoneFiles.part(ip)));
    }
    Set<String> names = new LinkedHashSet<>();
    for (int i = 0; i < networks.size(); i++) {
      networks
          .get(i)
          .addressesSince(before.networks.get(i))
          .forEach(ip -> parts.add(ZoneFiles.part(ip)));
    }
    parts.forEach(part -> networks.forEach(network -> network.namesIn(part).forEach(names::add)));
    Map<Integer, String> texts = files(names).parts(parts::contains);
    parts.forEach(part -> texts.putIfAbsent(part, ""));
    return Optional.of(texts);
  }

  /**
   * The names that a zone's own stack must answer differently from the shared zone.
   *
   * @param shared the zone of the large networks, whose resolver many views use
   */
  public record Overrides(Zone zone, Zone shared, Set<String> names) {
    /** Returns the names that the view's resolver answers itself, ahead of the shared one. */
    public ZoneFiles files() {
      return zone.overrideFiles(shared, names);
    }
  }

  /**
   * @param earlier the last result, which limits the search to changed names. Its names stay while
   *     the stack claims them, because the shared resolver may still hold a removed claim.
   */
  public Overrides overrides(Zone shared, Optional<Overrides> earlier) {
    Set<String> names = new TreeSet<>();
    if (view.stack().isPresent()) {
      Optional<Overrides> reusable =
          earlier.filter(old -> hasSameScope(old.zone()) && shared.hasSameScope(old.shared()));
      Stream<String> candidates =
          reusable.isPresent() && view.links().isEmpty()
              ? Stream.concat(
                  reusable.get().names().stream(), namesSince(reusable.get().zone()).stream())
              : shared.networks.stream().flatMap(on -> on.namesOf(view.stack().get()));
      Set<String> oldNames = reusable.map(Overrides::names).orElse(Set.of());
      candidates
          .distinct()
          .filter(name -> shared.claims(name).stream().anyMatch(this::isOwnStack))
          .filter(name -> oldNames.contains(name) || !winners(name).equals(shared.winners(name)))
          .forEach(names::add);
    }
    return new Overrides(this, shared, names);
  }

  private ZoneFiles overrideFiles(Zone shared, Set<String> overridden) {
    Set<String> names = new LinkedHashSet<>(overridden);
    for (NetworkNames network : networks) {
      if (!shared.networks.contains(network)) {
        network.names().forEach(names::add);
      }
    }
    names.addAll(links());
    // A resolver answers the reverse lookup of every address that it holds.
    for (String name : List.copyOf(names)) {
      addresses(name).forEach(address -> nameOf(address).ifPresent(names::add));
    }
    return files(names);
  }

  private boolean hasSameScope(Zone other) {
    return view.equals(other.view) && ids().equals(other.ids());
  }

  private List<NetworkId> ids() {
    return networks.stream().map(names -> names.network().id()).toList();
  }

  private Set<String> namesSince(Zone before) {
    Set<String> names = new LinkedHashSet<>();
    for (int i = 0; i < networks.size(); i++) {
      networks.get(i).namesSince(before.networks.get(i)).forEach(names::add);
    }
    return names;
  }

  private List<Claim> claims(String name) {
    List<Claim> all = new ArrayList<>();
    networks.forEach(network -> network.addClaims(name, all));
    return all;
  }

  /** Returns the best claims to a name. An owner on several networks counts on the first only. */
  List<Claim> winners(String name) {
    List<Claim> all = claims(view.links().getOrDefault(name, name));
    if (all.size() < 2) {
      return all;
    }
    int best = all.stream().mapToInt(this::rank).min().orElseThrow();
    Set<String> owners = new HashSet<>();
    return all.stream().filter(one -> rank(one) == best && owners.add(one.owner())).toList();
  }

  boolean isOwnStack(Claim claim) {
    return claim.stack().isPresent() && claim.stack().equals(view.stack());
  }

  private List<String> links() {
    return view.links().keySet().stream()
        .filter(alias -> NetworkNames.isName(alias) && !winners(alias).isEmpty())
        .toList();
  }

  private int rank(Claim claim) {
    return claim.kind().ordinal() + (isOwnStack(claim) ? 0 : Kind.OTHER_HOST.ordinal() + 1);
  }

  private Optional<String> nameOf(String address) {
    for (NetworkNames network : networks) {
      Optional<String> name = network.nameOf(address);
      if (name.isPresent()) {
        return name;
      }
    }
    return Optional.empty();
  }

  private ZoneFiles files(Set<String> names) {
    view.except().forEach(names::remove);
    Map<String, List<Claim>> answers = new TreeMap<>();
    names.forEach(name -> answers.put(name, winners(name)));
    return new ZoneFiles(
        answers,
        this::nameOf,
        networks.stream().flatMap(network -> network.network().subnets().stream()).toList(),
        networks.stream().flatMap(network -> network.network().ipv6().stream()).toList());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Zone zone && view.equals(zone.view) && networks.equals(zone.networks);
  }

  @Override
  public int hashCode() {
    return view.hashCode();
  }
}
