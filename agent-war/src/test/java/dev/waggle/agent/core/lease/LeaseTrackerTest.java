package dev.waggle.agent.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.lease.AddressUse.StandaloneEndpoint;
import dev.waggle.agent.core.lease.AddressUse.State;
import dev.waggle.agent.core.lease.AttachAnswer.Granted;
import dev.waggle.agent.core.lease.AttachAnswer.Refused;
import dev.waggle.agent.core.lease.AttachAnswer.Waiting;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.IdleNetworks;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Lease;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.Attach.Step;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkRow.Leasing;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests node 3 of the Shop fixture, which has the slice 10.200.1.248/29 of network "front". */
class LeaseTrackerTest {
  private static final NetworkId FRONT = Shop.FRONT.id();
  private static final Granted ENGINES_CHOICE = new Granted(Optional.empty());
  private static final String IP = "10.200.1.50";
  private static final long LATE = 60_000;

  private final LeaseTracker tracker = new LeaseTracker();
  private final List<MemberRow> leases = new ArrayList<>();
  private NetworkRow row = Shop.FRONT;
  private Optional<Subnet> range = Optional.of(Subnet.of("10.200.1.248/29"));
  private NetworkTable base = Shop.TABLE;
  private boolean led = true;

  @BeforeEach
  void an_empty_engine() {
    leasing(false, List.of(), List.of());
    engine(List.of());
  }

  private void leasing(boolean recalled, List<String> refused, List<String> wanted) {
    row =
        row.withLeasing(
            Optional.of(
                new Leasing(recalled ? List.of(Shop.node(3)) : List.of(), refused, wanted)));
  }

  private void engine(List<StandaloneEndpoint> standaloneEndpoints) {
    tracker.onListed(
        Map.of(FRONT, new AddressUse(range, standaloneEndpoints)), tracker.finishedTickets(0));
  }

  private DesiredNetworks desired() {
    NetworkTable put = NetworkTable.EMPTY.withNetworks(List.of(row)).withMembers(leases);
    return IdleNetworks.marked(
        Shop.desired(3, base.apply(put, List.of())), tracker.awaitedNetworks());
  }

  private void lease(int node, String ip, String request) {
    leases.add(MemberRow.of(Shop.node(node), new Lease(FRONT, ip, request)));
  }

  private AttachAnswer open(String id, String ip, Step step) {
    tracker.open(
        id, new Attach(FRONT.value(), Optional.of(ip).filter(one -> !one.isEmpty()), step), 0);
    return decide(id, 0);
  }

  private AttachAnswer decide(String id, long millis) {
    return tracker.decide(id, Optional.of(desired()), led, millis);
  }

  private LeaseClaims claims() {
    return tracker.claims(desired(), Optional.of(desired())).orElseThrow();
  }

  private List<String> kept() {
    return claims().kept().stream().flatMap(one -> one.ips().stream()).toList();
  }

  private static StandaloneEndpoint at(String ip, State state) {
    return new StandaloneEndpoint(
        Optional.of(ip), Optional.of(ip).filter(_ -> state == State.ACTIVE), state, true);
  }

  private static List<StandaloneEndpoint> fullSlice() {
    return IntStream.rangeClosed(248, 254)
        .mapToObj(last ->
            new StandaloneEndpoint(
                Optional.empty(), Optional.of("10.200.1." + last), State.ACTIVE, false))
        .toList();
  }

  private static String why(AttachAnswer admission) {
    return admission instanceof Refused no
        ? no.status() + " " + no.message()
        : admission.toString();
  }

  @Test
  void an_address_is_held_from_its_grant_until_a_list_that_began_after_the_create() {
    assertThat(open("t", "", Step.CREATE)).isInstanceOf(Waiting.class);
    assertThat(claims().requests()).map(LeaseClaims.Request::id).containsExactly("t");
    lease(3, IP, "t");
    assertThat(decide("t", 1)).isEqualTo(new Granted(Optional.of(IP)));
    assertThat(claims().requests()).isEmpty();

    Set<String> beforeTheCreate = tracker.finishedTickets(2);
    tracker.complete("t");
    tracker.onListed(Map.of(FRONT, AddressUse.NONE), beforeTheCreate);
    assertThat(kept()).containsExactly(IP);
    engine(List.of(at(IP, State.EXITED)));
    assertThat(kept()).containsExactly(IP);
    engine(List.of());
    assertThat(kept()).isEmpty();
  }

  @Test
  void a_ticket_that_is_never_done_expires_and_a_new_process_releases_nothing_unasked() {
    open("t", "", Step.CREATE);
    assertThat(tracker.finishedTickets(LeaseTracker.TICKET_MILLIS - 1)).isEmpty();
    assertThat(tracker.finishedTickets(LeaseTracker.TICKET_MILLIS)).containsExactly("t");
    assertThat(new LeaseTracker().claims(desired(), Optional.empty())).isEmpty();
  }

  @Test
  void without_a_leader_or_with_an_older_one_the_slice_serves_at_once() {
    led = false;
    assertThat(open("a", "", Step.CONNECT)).isEqualTo(ENGINES_CHOICE);
    assertThat(open("b", IP, Step.CREATE)).isEqualTo(new Granted(Optional.of(IP)));
    engine(fullSlice());
    assertThat(open("c", "", Step.START)).as("an election may end").isInstanceOf(Waiting.class);
    assertThat(why(decide("c", LATE))).startsWith("503").contains("no leader answers");

    led = true;
    row = row.withLeasing(Optional.empty());
    assertThat(open("d", "", Step.CREATE)).isEqualTo(ENGINES_CHOICE);
    assertThat(why(open("e", "", Step.START))).contains("upgrade all managers");
    assertThat(kept()).isEmpty();
  }

  @Test
  void a_start_takes_the_slice_while_it_has_room_and_fails_only_in_a_full_network() {
    engine(fullSlice().subList(0, 6));
    assertThat(open("a", "", Step.START)).isEqualTo(ENGINES_CHOICE);
    assertThat(open("b", "", Step.START)).isInstanceOf(Waiting.class);
    engine(fullSlice());
    open("c", "", Step.CREATE);
    leasing(true, List.of("b", "c"), List.of());
    assertThat(decide("c", 1)).isEqualTo(ENGINES_CHOICE);
    assertThat(decide("b", 1)).isInstanceOf(Waiting.class);
    assertThat(why(decide("b", LATE))).contains("could not find an available IP", "--subnet");
  }

  @Test
  void containers_that_nobody_removes_do_not_use_up_the_network() {
    engine(Collections.nCopies(Ticket.MAX_STOPPED, at(IP, State.EXITED)));
    assertThat(open("t", "", Step.CREATE)).isEqualTo(ENGINES_CHOICE);
  }

  @Test
  void containers_that_never_start_do_not_use_it_up_even_without_a_slice() {
    row = row.withSlices(Map.of());
    engine(Collections.nCopies(Ticket.MAX_STOPPED, at(IP, State.CREATED)));
    assertThat(open("t", "", Step.CREATE)).isEqualTo(ENGINES_CHOICE);
  }

  @Test
  void a_chosen_address_is_checked_against_the_table_without_a_leader() {
    led = false;
    lease(1, IP, "");
    row = row.withSlices(Map.of(Shop.node(2).value(), "10.200.1.192/29"));
    Map.of(
            "10.200.1.1",
            "409 .* the gateway has .*",
            "10.200.1.2",
            "409 .*Address already in use: service shop_web has 10.200.1.2",
            "10.200.1.14",
            "409 .* task .*",
            IP,
            "409 .* a container on node host1 .*",
            "10.200.1.193",
            "409 .* of node host2 .*",
            "10.200.1.255",
            "(?s)400 .*no configured subnet.*",
            "10.9.9.9",
            "(?s)400 .*no configured subnet.*",
            "nonsense",
            "(?s)400 .*")
        .forEach((ip, why) -> assertThat(why(open("t", ip, Step.CREATE))).matches(why));
    assertThat(tracker.awaitedNetworks()).isEmpty();
  }

  @Test
  void a_lease_serves_a_second_container_at_once_unless_it_was_let_go() {
    lease(3, IP, "old");
    assertThat(open("a", IP, Step.CREATE)).isInstanceOf(Waiting.class);
    engine(List.of(at(IP, State.ACTIVE)));
    assertThat(open("b", IP, Step.CREATE)).isInstanceOf(Granted.class);
  }

  @Test
  void a_stopped_container_yields_its_address_and_must_ask_for_it_again() {
    lease(3, IP, "");
    leasing(false, List.of("other"), List.of(IP));
    engine(List.of(at(IP, State.ACTIVE)));
    assertThat(kept()).containsExactly(IP);
    engine(List.of(at(IP, State.EXITED)));
    assertThat(kept()).isEmpty();
    leasing(false, List.of("other"), List.of());
    assertThat(kept()).as("the leader has yet to give it to the other").isEmpty();
    assertThat(open("t", IP, Step.START)).isInstanceOf(Waiting.class);
    engine(List.of(at(IP, State.ACTIVE)));
    assertThat(kept()).as("started past the gate").containsExactly(IP);
  }

  @Test
  void a_stopped_container_does_not_start_at_an_address_that_a_running_one_has_got_since() {
    lease(3, IP, "");
    engine(List.of(at(IP, State.EXITED), at(IP, State.ACTIVE)));
    assertThat(why(open("t", IP, Step.START))).startsWith("409").contains("already in use");
    assertThat(open("u", IP, Step.CREATE)).isEqualTo(new Granted(Optional.of(IP)));
    engine(List.of(at(IP, State.ACTIVE)));
    assertThat(open("started twice", IP, Step.START)).isEqualTo(new Granted(Optional.of(IP)));
  }

  @Test
  void a_container_that_the_engine_may_restart_yields_nothing() {
    lease(3, IP, "");
    leasing(false, List.of("other"), List.of(IP));
    StandaloneEndpoint withPolicy =
        new StandaloneEndpoint(Optional.of(IP), Optional.empty(), State.EXITED, false);
    engine(List.of(withPolicy, at(IP, State.EXITED)));
    assertThat(kept()).containsExactly(IP);
  }

  @Test
  void a_recalled_slice_is_returned_only_if_the_engine_can_never_hand_it_out() {
    base = Shop.TABLE.withMembers(List.of());
    DesiredNetworks beforeTheRecall = desired();
    leasing(true, List.of(), List.of());
    assertThat(claims().returned()).as("the engine has it").isEmpty();
    assertThat(Slices.forNewNetwork(desired(), row)).isEmpty();

    range = Optional.empty();
    engine(List.of(at("10.200.1.249", State.CREATED)));
    assertThat(claims().returned()).as("a container has an address of it").isEmpty();
    engine(List.of());
    assertThat(tracker.claims(desired(), Optional.of(beforeTheRecall)).orElseThrow().returned())
        .isEmpty();
    assertThat(claims().returned()).containsExactly(FRONT);
    base = Shop.TABLE;
    assertThat(claims().returned()).as("the engine may be creating the network").isEmpty();
  }

  @Test
  void a_network_is_idle_without_a_task_a_lease_or_a_ticket_here() {
    assertThat(desired().idle()).isEmpty();
    base = NetworkTable.EMPTY.withNodes(Shop.TABLE.nodes()).withNetworks(List.of(Shop.INGRESS));
    assertThat(desired().activeNetworks()).as("not even ingress").isEmpty();
    lease(1, IP, "");
    assertThat(desired().idle()).containsExactly(FRONT);
    open("t", "", Step.CREATE);
    assertThat(desired().idle()).isEmpty();
    tracker.complete("t");
    engine(List.of());
    lease(3, "10.200.1.51", "t");
    assertThat(desired().idle()).isEmpty();
  }
}
