package dev.waggle.agent.core.mesh;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.MemberRow.Duty;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.ServiceRow;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The names of one view with their addresses. Where several have a name, the asker's own stack
 * wins, even while its service has no task; equals answer in turn.
 */
public final class Zone {
  private static final int LONGEST_LABEL = 63;
  private static final int LONGEST_NAME = 253;

  /** Claims to a name, the strongest first. Any claim from the own stack beats all others. */
  private enum Claim {
    SERVICE,
    ALIAS,
    SERVING_HOST,
    OTHER_HOST
  }

  private static final class Answer {
    private final int rank;
    private final List<String> addresses = new ArrayList<>(1);
    private boolean chosenByUser;

    Answer(int rank) {
      this.rank = rank;
    }
  }

  /**
   * All that the names of a view follow from: while it stays equal they do.
   *
   * @param networks in the order of the view
   */
  public record Source(
      NameView view,
      List<NetworkRow> networks,
      List<ServiceRow> services,
      List<MemberRow> members) {
    /** The rows of the table that are on the view's networks. */
    public static Source of(NameView view, NetworkTable table) {
      Set<NetworkId> seen = Set.copyOf(view.networks());
      return new Source(
          view,
          view.networks().stream()
              .flatMap(id -> table.networks().stream().filter(row -> row.id().equals(id)))
              .toList(),
          table.services().stream()
              .filter(row -> isOn(seen, row.networks(), ServiceRow.Presence::network))
              .toList(),
          table.members().stream()
              .filter(row -> isOn(seen, row.addresses(), MemberRow.Address::network))
              .toList());
    }

    private static <T> boolean isOn(
        Set<NetworkId> seen, List<T> places, Function<T, NetworkId> network) {
      for (T place : places) {
        if (seen.contains(network.apply(place))) {
          return true;
        }
      }
      return false;
    }
  }

  private final Source source;
  private final Map<String, Answer> answers = new LinkedHashMap<>();

  public Zone(Source source) {
    this.source = source;
    Set<ServiceId> own = new HashSet<>();
    source.services().stream()
        .filter(row -> row.stack().isPresent() && row.stack().equals(source.view().stack()))
        .forEach(row -> own.add(row.id()));
    Map<ServiceId, List<MemberRow>> serving = new HashMap<>();
    // Members first: the first name of an address is the answer to a reverse look-up.
    for (MemberRow member : source.members()) {
      add(member, member.service().filter(own::contains).isPresent());
      if (member.duty() == Duty.SERVING) {
        member
            .service()
            .ifPresent(id -> serving.computeIfAbsent(id, none -> new ArrayList<>()).add(member));
      }
    }
    source
        .services()
        .forEach(
            row -> add(row, serving.getOrDefault(row.id(), List.of()), own.contains(row.id())));
  }

  /** What a name stands for, in any case; none if it is unknown. */
  public List<String> addresses(String name) {
    Answer answer = answers.get(name.toLowerCase(Locale.ROOT));
    return answer == null ? List.of() : List.copyOf(answer.addresses);
  }

  /** In the form of {@code /etc/hosts}. */
  public String hosts() {
    StringBuilder text = new StringBuilder();
    answers.forEach(
        (name, answer) ->
            answer.addresses.forEach(ip -> text.append(ip).append(' ').append(name).append('\n')));
    return text.toString();
  }

  /**
   * Which questions go outside and to whom, as dnsmasq's {@code --servers-file}. None for a single
   * word or a known name does, of whatever type: a silent nameserver would make them slow.
   */
  public String servers() {
    StringBuilder text = new StringBuilder("server=//\n");
    source.view().nameservers().forEach(one -> text.append("server=").append(one).append('\n'));
    source
        .networks()
        .forEach(network -> text.append("rev-server=").append(network.subnet()).append('\n'));
    answers.forEach(
        (name, answer) -> {
          // Such a line covers all names below it, too: a service "app" would hide a top-level
          // domain.
          if (name.indexOf('.') > 0) {
            text.append("server=/").append(name).append("/\n");
            if (answer.chosenByUser) {
              text.append("server=/*.").append(name).append("/#\n");
            }
          }
        });
    return text.toString();
  }

  private void add(MemberRow member, boolean own) {
    int rank = rank(member.duty() == Duty.SERVING ? Claim.SERVING_HOST : Claim.OTHER_HOST, own);
    Set<String> named = new HashSet<>();
    for (NetworkRow network : source.networks()) {
      for (MemberRow.Address address : member.addresses()) {
        if (address.network().equals(network.id())) {
          List<String> ip = List.of(address.ip());
          List<String> names = new ArrayList<>(member.names());
          names.addAll(address.aliases());
          for (int i = 0; i < names.size(); i++) {
            if (named.add(names.get(i))) {
              claim(names.get(i), rank, ip, i > 0 || member.service().isEmpty());
            }
          }
          // The engine tells this name of an address on its own host, and programs hand it on.
          names.stream()
              .findFirst()
              .ifPresent(name -> claim(name + "." + network.name(), rank, ip, false));
        }
      }
    }
  }

  /** On several shared networks a name has the addresses of the first one that it is known in. */
  private void add(ServiceRow service, List<MemberRow> serving, boolean own) {
    Set<String> named = new HashSet<>();
    for (NetworkRow network : source.networks()) {
      for (ServiceRow.Presence presence : service.networks()) {
        if (presence.network().equals(network.id())) {
          List<String> tasks = new ArrayList<>();
          serving.forEach(task -> task.addressOn(network.id()).ifPresent(tasks::add));
          List<String> front = presence.vip().map(List::of).orElse(tasks);
          List<String> names = new ArrayList<>(List.of(service.name()));
          names.addAll(presence.aliases());
          for (String name : names) {
            int rank = rank(name.equals(service.name()) ? Claim.SERVICE : Claim.ALIAS, own);
            for (String form : List.of(name, name + "." + network.name())) {
              if (named.add(form)) {
                claim(form, rank, front, true);
                claim("tasks." + form, rank, tasks, false);
              }
            }
          }
        }
      }
    }
  }

  private static int rank(Claim claim, boolean own) {
    return claim.ordinal() + (own ? 0 : Claim.OTHER_HOST.ordinal() + 1);
  }

  private void claim(String asWritten, int rank, List<String> addresses, boolean chosenByUser) {
    String name = asWritten.toLowerCase(Locale.ROOT);
    if (!isName(name)) {
      return;
    }
    Answer answer =
        answers.merge(name, new Answer(rank), (held, next) -> next.rank < held.rank ? next : held);
    if (answer.rank == rank) {
      answer.addresses.addAll(addresses);
      answer.chosenByUser |= chosenByUser;
    }
  }

  /** An alias may be any text. What nobody could ask for stays out of the resolver's files. */
  private static boolean isName(String name) {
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
