package dev.waggle.agent.core.names;

import dev.waggle.agent.core.network.Bag;
import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The DNS names that services and members claim on one network. Immutable, and shared by all views.
 * Each version is derived from the previous one and the changed rows.
 */
final class NetworkNames {
  /**
   * The most addresses per name that fit a DNS message. It also bounds dnsmasq's load time, which
   * is quadratic in that number.
   */
  static final int MAX_ADDRESSES = 4_000;

  private static final int LONGEST_LABEL = 63;
  private static final int LONGEST_NAME = 253;

  private static final Comparator<Entry> BY_NAME =
      Comparator.comparing(Entry::name)
          .thenComparing(entry -> entry.claim().owner())
          .thenComparing(entry -> entry.claim().kind())
          .thenComparing(Entry::reverse)
          .thenComparing((one, other) -> one.equals(other) ? 0 : text(one).compareTo(text(other)));

  private static final Comparator<Line> BY_ADDRESS =
      Comparator.comparing(Line::ip).thenComparing(Line::reverse).thenComparing(Line::name);

  /** The kinds of claim, in order of precedence. */
  enum Kind {
    SERVICE,
    ALIAS,
    SERVING_HOST,
    OTHER_HOST
  }

  /** Whether a name answers a reverse lookup; in order of precedence. */
  enum Reverse {
    OF_MEMBER,
    OF_SERVICE,
    NO
  }

  /**
   * @param owner the id of a service or a member
   * @param group the id of the owner's service; for a standalone container, its own id
   * @param chosenByUser whether the name may also be a domain outside
   */
  record Claim(
      String owner,
      String group,
      Optional<String> stack,
      Kind kind,
      List<String> addresses,
      boolean chosenByUser) {}

  record Entry(String name, Claim claim, Reverse reverse) {}

  /** One address of an entry. */
  record Line(String ip, Reverse reverse, String name) {}

  private final NetworkRow network;
  private final Map<ServiceId, ServiceRow> services;

  /** The addresses of each service's serving tasks, sorted. */
  private final Map<ServiceId, List<String>> serving;

  private final Bag<Entry> entries;
  private final Bag<Line> lines;

  NetworkNames(NetworkRow network) {
    this.network = network;
    services = Map.of();
    serving = Map.of();
    entries = new Bag<>(entry -> entry.name().hashCode(), BY_NAME);
    lines = new Bag<>(line -> ZoneFiles.part(line.ip()), BY_ADDRESS);
  }

  /**
   * @param members must also list the members whose service has changed its stack
   */
  NetworkNames(
      NetworkNames before, CollectionDiff<ServiceRow> rows, CollectionDiff<MemberRow> members) {
    network = before.network;
    services = new HashMap<>(before.services);
    rows.removed().forEach(row -> services.remove(row.id()));
    rows.added().forEach(row -> services.put(row.id(), row));
    CollectionDiff<Entry> change = new CollectionDiff<>();
    Map<ServiceId, CollectionDiff<String>> tasks = new HashMap<>();
    rows.items().forEach(row -> tasks.put(row.id(), new CollectionDiff<>()));
    Function<ServiceId, CollectionDiff<String>> of =
        id -> tasks.computeIfAbsent(id, _ -> new CollectionDiff<>());
    members
        .removed()
        .forEach(row -> before.add(row, change.removed(), id -> of.apply(id).removed()));
    members.added().forEach(row -> add(row, change.added(), id -> of.apply(id).added()));
    serving = new HashMap<>(before.serving);
    tasks.forEach((id, addresses) -> {
      serving.put(id, addresses.applyTo(before.serving(id), Comparator.naturalOrder()));
      serving.remove(id, List.of());
      if (!Objects.equals(before.services.get(id), services.get(id))
          || !before.answerIps(id).equals(answerIps(id))) {
        before.add(id, change.removed());
        add(id, change.added());
      }
    });
    entries = before.entries.changed(change);
    lines = before.lines.changed(lines(change));
  }

  NetworkRow network() {
    return network;
  }

  /** The number of claims. */
  int size() {
    return entries.size();
  }

  /** Returns each name once per claim. */
  Stream<String> names() {
    return entries.items().map(Entry::name);
  }

  /** The names that a stack's services and tasks claim. */
  Stream<String> namesOf(String stack) {
    Optional<String> own = Optional.of(stack);
    return entries.items().filter(entry -> entry.claim().stack().equals(own)).map(Entry::name);
  }

  /** The names that have an address in a part of {@link ZoneFiles}. */
  Stream<String> namesIn(int part) {
    return lines.shard(part).stream()
        .filter(line -> ZoneFiles.part(line.ip()) == part)
        .map(Line::name);
  }

  /** The names whose claims differ. */
  Stream<String> namesSince(NetworkNames before) {
    return entries.since(before.entries).items().map(Entry::name);
  }

  /** The addresses whose reverse lookup may differ. */
  Stream<String> addressesSince(NetworkNames before) {
    return lines
        .since(before.lines)
        .items()
        .filter(line -> line.reverse() != Reverse.NO)
        .map(Line::ip);
  }

  void addClaims(String name, List<Claim> to) {
    entries.find(name.hashCode(), Entry::name, name).forEach(entry -> to.add(entry.claim()));
  }

  /** The answer to a reverse lookup: {@code CONTAINER.NETWORK}, as the engine gives it. */
  Optional<String> nameOf(String address) {
    List<Line> all = lines.find(ZoneFiles.part(address), Line::ip, address);
    return all.isEmpty() || all.getFirst().reverse() == Reverse.NO
        ? Optional.empty()
        : Optional.of(all.getFirst().name());
  }

  private List<String> serving(ServiceId service) {
    return serving.getOrDefault(service, List.of());
  }

  private List<String> answerIps(ServiceId service) {
    List<String> all = serving(service);
    return all.size() <= MAX_ADDRESSES ? all : List.copyOf(all.subList(0, MAX_ADDRESSES));
  }

  private void add(MemberRow member, List<Entry> to, Function<ServiceId, List<String>> tasks) {
    Kind kind = member.trafficState() == TrafficState.SERVING ? Kind.SERVING_HOST : Kind.OTHER_HOST;
    String group = member.service().map(ServiceId::value).orElse(member.id());
    Optional<String> stack = member.service().map(services::get).flatMap(ServiceRow::stack);
    for (MemberRow.Address address : member.addresses()) {
      if (!address.network().equals(network.id())) {
        continue;
      }
      List<String> names = new ArrayList<>(member.names());
      names.addAll(address.aliases());
      List<String> ip = List.of(address.ip());
      for (int i = 0; i < names.size(); i++) {
        boolean chosen = i > 0 || member.service().isEmpty();
        Kind as = i < member.names().size() ? kind : Kind.ALIAS;
        Claim claim = new Claim(member.id(), group, stack, as, ip, chosen);
        addEntries(names.get(i), claim, i == 0 ? Reverse.OF_MEMBER : Reverse.NO, to);
      }
      if (member.trafficState() == TrafficState.SERVING) {
        member.service().ifPresent(service -> tasks.apply(service).add(address.ip()));
      }
    }
  }

  private void add(ServiceId of, List<Entry> to) {
    ServiceRow service = services.get(of);
    if (service == null) {
      return;
    }
    String id = of.value();
    List<String> healthy = answerIps(of);
    for (ServiceRow.Presence presence : service.networks()) {
      if (presence.network().equals(network.id())) {
        List<String> serviceIps = presence.vip().map(List::of).orElse(presence.targets(healthy));
        List<String> tasks =
            presence.starting().isEmpty()
                ? healthy
                : Stream.concat(healthy.stream(), presence.starting().stream())
                    .distinct()
                    .sorted()
                    .toList();
        List<String> names = new ArrayList<>(List.of(service.name()));
        names.addAll(presence.aliases());
        for (String name : names) {
          Kind kind = name.equals(service.name()) ? Kind.SERVICE : Kind.ALIAS;
          Reverse reverse = kind == Kind.SERVICE ? Reverse.OF_SERVICE : Reverse.NO;
          addEntries(name, new Claim(id, id, service.stack(), kind, serviceIps, true), reverse, to);
          Claim all = new Claim(id, id, service.stack(), kind, tasks, false);
          addEntries("tasks." + name, all, Reverse.NO, to);
        }
      }
    }
  }

  private void addEntries(String asWritten, Claim claim, Reverse reverse, List<Entry> to) {
    String plain = asWritten.toLowerCase(Locale.ROOT);
    String full = plain + "." + network.name().toLowerCase(Locale.ROOT);
    boolean hasFull = isName(full);
    if (hasFull) {
      to.add(new Entry(full, claim, reverse));
    }
    if (isName(plain)) {
      to.add(new Entry(plain, claim, hasFull ? Reverse.NO : reverse));
    }
  }

  /** Diffs by address: each task change replaces its service's claim, but few of its lines. */
  private static CollectionDiff<Line> lines(CollectionDiff<Entry> change) {
    CollectionDiff<Line> lines = new CollectionDiff<>();
    Map<List<Object>, Entry> removed = new HashMap<>();
    for (Entry entry : change.removed()) {
      if (removed.putIfAbsent(key(entry), entry) != null) {
        addLines(entry, entry.claim().addresses(), lines.removed());
      }
    }
    for (Entry entry : change.added()) {
      Entry old = removed.isEmpty() ? null : removed.remove(key(entry));
      CollectionDiff<String> addresses =
          CollectionDiff.between(
              old == null ? List.of() : old.claim().addresses(),
              entry.claim().addresses(),
              Comparator.naturalOrder());
      addLines(entry, addresses.removed(), lines.removed());
      addLines(entry, addresses.added(), lines.added());
    }
    removed.values().forEach(entry -> addLines(entry, entry.claim().addresses(), lines.removed()));
    return lines;
  }

  private static List<Object> key(Entry entry) {
    return List.of(entry.name(), entry.claim().owner(), entry.reverse());
  }

  private static void addLines(Entry entry, List<String> addresses, List<Line> to) {
    addresses.forEach(ip -> to.add(new Line(ip, entry.reverse(), entry.name())));
  }

  private static String text(Entry entry) {
    Claim claim = entry.claim();
    return claim.group() + claim.stack() + claim.chosenByUser() + claim.addresses();
  }

  /** Whether the text is a valid DNS name. Other aliases stay out of the resolver's files. */
  static boolean isName(String name) {
    int label = 0;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean letter = c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-' || c == '_';
      if (letter ? label == LONGEST_LABEL : c != '.' || label == 0) {
        return false;
      }
      label = letter ? label + 1 : 0;
    }
    return label > 0 && name.length() <= LONGEST_NAME;
  }
}
