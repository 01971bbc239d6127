package dev.waggle.agent.core.names;

import static dev.waggle.agent.core.network.Shop.BACK;
import static dev.waggle.agent.core.network.Shop.FRONT;
import static dev.waggle.agent.core.network.Shop.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.NameRules.QuerySource;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.DnsClients.Client;
import dev.waggle.agent.core.network.DnsClients.NetworkAddress;
import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.ServerPair;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which DNS view each client gets on the second machine of the {@link Shop}. */
class ViewsTest {
  private static final List<String> OF_HOST = List.of("127.0.0.53", "192.0.2.2", "192.0.2.3");
  private static final QuerySource WEB =
      new QuerySource(FRONT.id(), "10.200.1.12", FRONT.gateway());
  private static final QuerySource STANDALONE =
      new QuerySource(FRONT.id(), "10.200.1.99", FRONT.gateway());
  private static final ServerPair PAIR = new ServerPair("192.0.2.6", "192.0.2.7");
  private static final NetworkTable TABLE =
      Shop.with(Shop.TABLE, "web2", row -> row.withNameservers(List.of()));

  @Test
  void a_task_that_the_engine_has_not_started_yet_is_refused_outside_names() {
    assertThat(views(TABLE).knownSenders().get(WEB).outside()).isEmpty();
  }

  @Test
  void a_task_of_an_older_version_gets_the_engines_servers_or_else_the_hosts() {
    Client old = task("web2", FRONT.gateway());
    DnsClients configured = new DnsClients(List.of("192.0.2.8"), List.of(old));

    assertThat(views(TABLE, old).knownSenders().get(WEB).outside()).isEqualTo(OF_HOST);
    assertThat(
            views(TABLE, Optional.of(configured), true, Set.of()).knownSenders().get(WEB).outside())
        .containsExactly("192.0.2.8");
  }

  @Test
  void all_views_forward_until_the_engine_has_answered_and_with_an_old_dnsmasq() {
    Optional<DnsClients> engine = Optional.of(new DnsClients(List.of(), List.of()));
    for (Views views :
        List.of(
            views(TABLE, Optional.empty(), true, Set.of()),
            views(TABLE, engine, false, Set.of()))) {
      assertThat(views.knownSenders().get(WEB).outside()).isEqualTo(OF_HOST);
      assertThat(
              views
                  .knownSenders()
                  .get(new QuerySource(BACK.id(), "10.200.2.16", BACK.gateway()))
                  .outside())
          .isEmpty();
    }
  }

  @Test
  void the_relays_divide_the_hosts_servers() {
    assertThat(views(TABLE).relays())
        .extracting(NameView::outside)
        .containsExactly(OF_HOST.subList(0, 1), OF_HOST.subList(1, 3));
    assertThat(views(TABLE.withNetworks(List.of())).relays()).isEmpty();
  }

  @Test
  void a_standalone_container_without_an_address_finds_all_its_networks_with_its_first_query() {
    Client created =
        standalone(0, List.of(FRONT.gateway(), "192.0.2.2"), at(FRONT, null), at(SECRET, null));

    assertThat(views(TABLE).unknownSenders().get(FRONT).networks()).containsExactly(FRONT.id());
    assertThat(views(TABLE, created).unknownSenders().get(FRONT).networks())
        .containsExactly(FRONT.id(), SECRET.id());
  }

  @Test
  void
      a_standalone_container_of_an_older_version_gets_outside_names_at_any_address_of_its_network() {
    Client old = standalone(7, List.of(FRONT.gateway()), at(FRONT, "10.200.1.99"));
    Client elsewhere = standalone(7, List.of(SECRET.gateway()), at(SECRET, "10.200.3.99"));
    Client recent = standalone(7, List.of(FRONT.gateway(), "192.0.2.2"), at(FRONT, "10.200.1.99"));

    assertThat(views(TABLE, old).unknownSenders().get(FRONT).outside()).isEqualTo(OF_HOST);
    assertThat(views(TABLE, elsewhere).unknownSenders().get(FRONT).outside()).isEmpty();
    assertThat(views(TABLE, recent).unknownSenders().get(FRONT).outside()).isEmpty();
  }

  @Test
  void unknown_senders_on_an_internal_network_never_get_a_way_out() {
    NetworkRow shut = BACK.withAttachable(true);
    NetworkTable table = TABLE.apply(NetworkTable.EMPTY.withNetworks(List.of(shut)), List.of());
    Client created = standalone(0, List.of(BACK.gateway()), at(BACK, null));

    assertThat(views(table, created).unknownSenders().get(shut).outside()).isEmpty();
  }

  @Test
  void
      a_standalone_container_that_was_connected_later_gets_a_dns_redirect_that_spares_its_projects_names() {
    Client late = standalone(7, List.of("192.0.2.53"), at(FRONT, "10.200.1.99"));
    DnsRedirect dnsRedirect = new DnsRedirect(7, FRONT.id(), "10.200.1.99", FRONT.gateway());
    QuerySource toItsServer = new QuerySource(FRONT.id(), "10.200.1.99", "192.0.2.53");
    Optional<DnsClients> engine = Optional.of(new DnsClients(List.of(), List.of(late)));

    Views before = views(TABLE, late);

    assertThat(before.dnsRedirects().get(dnsRedirect).except()).containsExactly("db");
    assertThat(before.knownSenders()).containsKey(toItsServer);
    assertThat(views(TABLE, engine, true, Set.of(dnsRedirect)).knownSenders())
        .doesNotContainKey(toItsServer);
  }

  @Test
  void a_standalone_container_with_the_gateway_first_needs_no_dns_redirect() {
    Views views =
        views(
            TABLE, standalone(7, List.of(FRONT.gateway(), "192.0.2.53"), at(FRONT, "10.200.1.99")));

    assertThat(views.dnsRedirects()).isEmpty();
    assertThat(views.knownSenders().get(STANDALONE).outside()).isEmpty();
  }

  @Test
  void a_host_name_that_hides_a_service_over_ingress_is_reported_and_bypassed() {
    NetworkTable hiding = Shop.with(TABLE, "vpn1", row -> row.withNames(List.of("vpn1", "DB")));

    Views views = views(hiding, task("web2", FRONT.gateway(), "192.0.2.2"));

    assertThat(views.troubles()).singleElement().asString().contains("vpn1", "\"db\"");
    assertThat(views.dnsRedirects())
        .containsOnlyKeys(new DnsRedirect(5, FRONT.id(), WEB.from(), WEB.to()));
    assertThat(views.needsRefresh()).isFalse();
    assertThat(views(hiding).needsRefresh()).isTrue();
  }

  @Test
  void a_host_name_is_harmless_on_another_network_and_as_the_name_of_its_own_service() {
    NetworkTable apart = Shop.with(TABLE, "vault1", row -> row.withNames(List.of("vault1", "web")));
    NetworkTable own = Shop.with(TABLE, "web2", row -> row.withNames(List.of("web2", "web")));

    assertThat(views(apart).troubles()).isEmpty();
    assertThat(views(own).troubles()).isEmpty();
  }

  @Test
  void a_name_with_further_addresses_on_other_machines_is_bypassed_without_a_warning() {
    NetworkTable here = Shop.with(TABLE, "web2", row -> row.withNames(List.of("web2", "pool")));
    NetworkTable both = Shop.with(here, "web1", row -> row.withNames(List.of("web1", "pool")));
    Client running = task("web2", FRONT.gateway(), "192.0.2.2");

    assertThat(views(here, running).dnsRedirects()).isEmpty();
    assertThat(views(both, running).dnsRedirects()).hasSize(1);
    assertThat(views(both, running).troubles()).isEmpty();
    assertThat(views(both, task("web2", FRONT.gateway())).dnsRedirects()).isEmpty();
  }

  @Test
  void a_hidden_name_is_overridden_from_before_the_start_until_the_dns_redirect() {
    NetworkTable hiding = Shop.with(TABLE, "vpn1", row -> row.withNames(List.of("vpn1", "db")));
    TaskId web = new TaskId(Shop.id("web2"));
    Views running = views(hiding, task("web2", FRONT.gateway(), "192.0.2.2"));

    assertThat(views(hiding).overrides(Set.of()).get(web))
        .containsExactly(new HostsEntry("db", "10.200.1.3"));
    assertThat(running.overrides(Set.of())).containsKey(web);
    assertThat(running.overrides(running.dnsRedirects().keySet())).doesNotContainKey(web);
  }

  @Test
  void a_hidden_name_without_an_address_leads_nowhere() {
    NetworkTable hiding = Shop.with(TABLE, "vpn1", row -> row.withNames(List.of("vpn1", "cache")));
    ServiceRow absent =
        new ServiceRow(
            new ServiceId(Shop.id("names")),
            "",
            Optional.of("shop"),
            true,
            List.of(new ServiceRow.Presence(FRONT.id(), Optional.empty(), List.of("cache"))),
            List.of(),
            List.of());
    List<ServiceRow> rows =
        Stream.concat(hiding.services().stream(), Stream.of(absent))
            .sorted(Comparator.comparing(ServiceRow::id))
            .toList();

    assertThat(
            views(hiding.withServices(rows)).overrides(Set.of()).get(new TaskId(Shop.id("web2"))))
        .containsExactly(new HostsEntry("cache", "255.255.255.255"));
  }

  @Test
  void the_engines_third_server_has_its_relay_before_a_task_starts() {
    DnsClients engine = new DnsClients(List.of("192.0.2.5", "192.0.2.6", "192.0.2.7"), List.of());

    assertThat(views(TABLE, Optional.of(engine), true, Set.of()).pairs())
        .containsEntry(PAIR.relay(), NameView.relay(PAIR.servers()));
    assertThat(views(TABLE).pairs()).isEmpty();
  }

  @Test
  void pairs_with_one_relay_address_are_told_apart_by_their_senders() {
    ServerPair rival =
        IntStream.range(0, 65_536)
            .mapToObj(n -> new ServerPair("198.18." + n / 256 + "." + n % 256, "192.0.2.9"))
            .filter(pair -> pair.relay().equals(PAIR.relay()))
            .findFirst()
            .orElseThrow();

    Views views =
        views(
            TABLE,
            task("web2", dns(rival).toArray(String[]::new)),
            standalone(7, dns(PAIR), at(FRONT, STANDALONE.from())));

    assertThat(views.pairs()).isEmpty();
    assertThat(views.knownSenders())
        .containsEntry(
            new QuerySource(FRONT.id(), WEB.from(), PAIR.relay()), NameView.relay(rival.servers()))
        .containsEntry(
            new QuerySource(FRONT.id(), STANDALONE.from(), PAIR.relay()),
            NameView.relay(PAIR.servers()));
  }

  @Test
  void no_relay_leads_to_the_hosts_loopback_or_to_an_overlay() {
    List<String> named = List.of("192.0.2.5", "10.200.1.53", "192.0.2.7");
    Client standalone =
        standalone(7, dns(new ServerPair("127.0.0.1", "192.0.2.7")), at(FRONT, null));

    assertThat(
            views(Shop.with(TABLE, "web2", row -> row.withNameservers(named)), standalone).pairs())
        .isEmpty();
  }

  @Test
  void a_standalone_container_that_has_left_its_overlays_keeps_its_relay() {
    assertThat(views(TABLE, standalone(7, dns(PAIR))).pairs()).containsOnlyKeys(PAIR.relay());
  }

  @Test
  void a_link_stands_for_its_target() {
    Client linked = standalone(7, List.of(FRONT.gateway(), "192.0.2.2"), at(FRONT, "10.200.1.99"));

    Zone zone =
        DnsCatalog.EMPTY.next(TABLE).zone(views(TABLE, linked).knownSenders().get(STANDALONE));

    assertThat(zone.files().hosts()).contains("10.200.1.2 site\n");
  }

  @Test
  void a_task_that_a_user_has_connected_sees_the_further_network() {
    List<NetworkAddress> places = List.of(at(FRONT, WEB.from()), at(SECRET, "10.200.3.99"));
    List<String> dns = List.of(FRONT.gateway(), "192.0.2.2");
    Client connected =
        new Client(Shop.id("web2"), true, 5, places, dns, false, List.of(), Map.of());

    assertThat(views(TABLE, connected).knownSenders().get(WEB))
        .isEqualTo(NameView.of(List.of(FRONT.id(), SECRET.id()), Optional.of("shop")));
  }

  @Test
  void users_text_never_becomes_a_server() {
    NetworkTable odd = Shop.with(TABLE, "web2", row -> row.withNameservers(List.of("/db/6.6.6.6")));

    assertThat(views(odd, Optional.empty(), true, Set.of()).knownSenders().get(WEB).outside())
        .isEmpty();
  }

  @Test
  void a_standalone_container_without_the_gateway_has_its_short_names_caught_while_it_starts() {
    Views views = views(TABLE, standalone(0, List.of(), at(FRONT, "10.200.1.99")));
    assertThat(views.starting(Set.of("another"))).isEmpty();
    NameView view = List.copyOf(views.starting(Set.of("guest")).values()).getFirst();

    FirstLookups lookups = views.firstLookups(Set.of("guest"), Map.of(view, 61_000));

    assertThat(lookups.ports()).containsKeys("shop_web", "tasks.shop_web", "site");
    assertThat(lookups.ports().keySet())
        .as("the host must go on finding domains outside")
        .allMatch(name -> !name.replace("tasks.", "").contains("."));
    assertThat(lookups.rules())
        .contains("udp dport 53 @th,160,48 0x047369746500 dnat to 169.254.187.2:61000")
        .contains("iifname \"wb-*\" ip saddr 10.200.1.99 ");
  }

  @Test
  void a_standalone_container_with_the_gateway_needs_no_help_at_its_start() {
    Client created = standalone(0, List.of(FRONT.gateway()), at(FRONT, null));
    assertThat(views(TABLE, created).starting(Set.of("guest"))).isEmpty();
  }

  private static List<String> dns(ServerPair pair) {
    return List.of(FRONT.gateway(), "192.0.2.5", pair.relay(), pair.second(), pair.third());
  }

  private static Client task(String name, String... dns) {
    MemberRow row = Shop.member(TABLE, name);
    return new Client(
        row.id(), true, 5, Client.of(row).places(), List.of(dns), false, List.of(), Map.of());
  }

  private static Client standalone(long pid, List<String> dns, NetworkAddress... places) {
    return new Client(
        "guest",
        false,
        pid,
        List.of(places),
        dns,
        true,
        List.of("db", "cache"),
        Map.of("site", "shop_web"));
  }

  private static NetworkAddress at(NetworkRow network, @Nullable String ip) {
    return new NetworkAddress(network.id(), Optional.ofNullable(ip));
  }

  private static Views views(NetworkTable table, Client... clients) {
    return views(table, Optional.of(new DnsClients(List.of(), List.of(clients))), true, Set.of());
  }

  private static Views views(
      NetworkTable table,
      Optional<DnsClients> engine,
      boolean canRefuse,
      Set<DnsRedirect> redirected) {
    return new Views(
        MeshPlan.of(Shop.desired(2, table)),
        table.services(),
        DnsCatalog.EMPTY.next(table),
        new Views.Host(engine, OF_HOST, canRefuse, redirected));
  }
}
