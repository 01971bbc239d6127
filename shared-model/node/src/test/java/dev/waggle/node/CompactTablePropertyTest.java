package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.Lean;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.Address;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.testing.NetworkFixtures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompactTablePropertyTest {
  private static final Fence FENCE = new Fence(new ClusterId("c".repeat(25)), 1, 1, 1);

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<NetworkId> networks = List.of(new NetworkId(id()), new NetworkId(id()));
  private final List<NodeId> nodes = Stream.generate(this::id).limit(6).map(NodeId::new).toList();
  private int addresses;

  private record Step(NetworkTable held, Networks message, ManagerMessage sent) {}

  @Test
  void every_message_of_a_stream_comes_back_as_it_was() {
    List<Step> steps = compactSteps(400);

    assertThat(steps).hasSizeGreaterThan(200);
    steps.forEach(
        step -> assertThat(Packing.expand(step.sent(), step.held())).isEqualTo(step.message()));
  }

  @Test
  void with_another_table_a_message_is_right_or_refused() {
    Set<String> refusals = new HashSet<>();
    for (Step step : compactSteps(60)) {
      NetworkTable held = step.held();
      for (NetworkTable other :
          List.of(
              held.withMembers(List.of()),
              held.withMembers(held.members().stream().map(row -> row.withId(id())).toList()),
              held.withNodes(held.nodes().stream().skip(1).toList()))) {
        try {
          assertThat(Packing.expand(step.sent(), other)).isEqualTo(step.message());
        } catch (IllegalArgumentException e) {
          refusals.add(e.getMessage());
        }
      }
    }
    assertThat(refusals)
        .contains(
            "it was made for another table", "it names an unknown node", "it changes unknown rows");
  }

  @Test
  void a_message_that_is_cut_off_or_too_large_is_refused() {
    Step step = compactSteps(10).getFirst();
    Lean good = (Lean) step.sent();
    Map.of(
            new Lean(good.deflated(), Payload.of(new byte[3])), "fewer ids",
            new Lean(Payload.of(Arrays.copyOf(good.deflated().bytes(), 20)), good.random()),
                "damaged",
            new Lean(Packing.pack(new byte[] {1}).deflated(), good.random()), "damaged",
            new Lean(Packing.pack(new byte[Packing.MAX_BYTES + 1]).deflated(), good.random()),
                "more than")
        .forEach((bad, why) ->
            assertThatThrownBy(() -> Packing.expand(bad, step.held()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why));
  }

  @Test
  void what_a_reader_would_refuse_or_reorder_is_not_made_compact() {
    List<MemberRow> rows = Stream.generate(this::member).limit(20).toList();
    NetworkTable unsorted = NetworkTable.EMPTY.withMembers(rows);
    NetworkTable sorted = NetworkTable.EMPTY.apply(unsorted, List.of());
    TableBase base = new TableBase(nodes.stream().sorted().toList(), Map.of());

    assertThat(Packing.compact(new Networks(FENCE, false, sorted, List.of()), base)).isPresent();
    assertThat(Packing.compact(new Networks(FENCE, false, unsorted, List.of()), base)).isEmpty();
    assertThat(
            Packing.compact(
                new Networks(FENCE, false, sorted, List.of("x".repeat(Packing.MAX_BYTES))), base))
        .isEmpty();
  }

  private List<Step> compactSteps(int messages) {
    List<Step> steps = new ArrayList<>();
    NetworkTable table = NetworkTable.EMPTY;
    for (int i = 0; i < messages; i++) {
      NetworkTable held = table;
      Networks message = message(held);
      table = message.appliedTo(held);
      TableBase base =
          new TableBase(
              table.nodes().stream().map(NodeRow::id).toList(),
              message.whole()
                  ? Map.of()
                  : held.members().stream().collect(Collectors.toMap(MemberRow::id, row -> row)));
      Packing.compact(message, base).ifPresent(sent -> steps.add(new Step(held, message, sent)));
    }
    return steps;
  }

  private Networks message(NetworkTable held) {
    List<MemberRow> members =
        Stream.concat(
                some(held.members()).map(this::changed),
                Stream.generate(this::member).limit(random.nextInt(12)))
            .toList();
    NetworkTable put =
        NetworkTable.EMPTY
            .withMembers(members)
            .withNodes(some(nodes).map(NetworkFixtures::nodeRow).toList());
    List<String> removed =
        Stream.concat(
                some(held.members()).map(MemberRow::id), some(nodes).limit(1).map(NodeId::value))
            .toList();
    boolean whole = random.nextInt(10) == 0;
    List<Integer> kept =
        some(IntStream.range(0, whole ? TableDigest.BUCKETS : 0).boxed().toList()).toList();
    return new Networks(
        FENCE,
        whole,
        NetworkTable.EMPTY.apply(put, List.of()),
        removed,
        kept,
        random.nextBoolean());
  }

  private MemberRow changed(MemberRow was) {
    MemberRow row = was.withTrafficState(any(List.of(TrafficState.values())));
    Function<String, MemberRow> adding =
        name -> row.withNames(Stream.concat(row.names().stream(), Stream.of(name)).toList());
    return any(
        List.of(
            row,
            adding.apply(digits(12, 16)),
            adding.apply("host"),
            row.withNames(List.of(digits(12, 16))),
            row.withPorts(List.of()),
            member().withId(row.id())));
  }

  private MemberRow member() {
    String id =
        mostly(id(), List.of(digits(64, 16), "z".repeat(25), "0".repeat(25), "A".repeat(25)));
    NodeId node = any(nodes);
    String place =
        mostly(
            Integer.toString(random.nextInt(99_999)),
            List.of(node.value(), id(), "0", "07", "", "9".repeat(19)));
    String name =
        mostly("a.web." + place + "." + id, List.of(id, "." + id, "1." + id, "w".repeat(300)));
    String container =
        mostly(digits(12, 16), List.of("ABCDEF012345", "f".repeat(12), "٣".repeat(12), name));
    return new MemberRow(
        id,
        mostly(Optional.of(new ServiceId("s".repeat(25))), List.of(Optional.empty())),
        node,
        mostly(TrafficState.NOT_YET_SERVING, List.of(TrafficState.values())),
        networks.stream().skip(mostly(0, List.of(1, 2))).map(this::address).toList(),
        List.of(name, container, "host", "more").subList(0, mostly(2, List.of(0, 1, 3, 4))),
        mostly(List.of(), List.of(List.of("192.0.2.53"))),
        List.of(new MeshPort(PortProtocol.TCP, 8080, 80)));
  }

  private Address address(NetworkId network) {
    addresses++;
    String ip = Ipv4.text((random.nextLong(256) << 24) + addresses);
    return mostly(
        Address.of(network, ip),
        List.of(
            Address.of(network, "0" + ip),
            new Address(network, ip, Optional.of("02:00:00:00:00:01"), List.of()),
            new Address(network, ip, Optional.empty(), List.of("db"))));
  }

  private <T> Stream<T> some(List<T> all) {
    return all.stream().filter(_ -> random.nextInt(3) == 0);
  }

  private <T> T mostly(T usual, List<T> odd) {
    return random.nextInt(6) == 0 ? any(odd) : usual;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String id() {
    return digits(25, 36);
  }

  private String digits(int count, int radix) {
    return random
        .ints(count, 0, radix)
        .mapToObj(digit -> Integer.toString(digit, radix))
        .collect(Collectors.joining());
  }
}
