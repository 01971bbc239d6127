package dev.waggle.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NetworkTableTest {
  private final Random random = new Random(1);

  private List<MemberRow> rows(int max) {
    return random
        .ints(random.nextInt(max), 0, 20)
        .mapToObj(id ->
            new MemberRow(
                "m" + id,
                Optional.empty(),
                new NodeId("n".repeat(25)),
                MemberRow.TrafficState.SERVING,
                List.of(),
                List.of("name" + random.nextInt()),
                List.of(),
                List.of()))
        .toList();
  }

  @Test
  void a_change_is_that_of_a_sorted_map_also_if_the_rows_were_in_no_order() {
    NetworkTable table = NetworkTable.EMPTY;
    for (int step = 0; step < 300; step++) {
      if (step % 10 == 0) {
        table = table.withMembers(rows(20));
      }
      List<MemberRow> put = rows(5);
      List<String> removed =
          Stream.concat(Stream.of("absent"), rows(5).stream().map(MemberRow::id)).toList();
      Map<String, MemberRow> expected = new TreeMap<>();
      table.members().forEach(row -> expected.put(row.id(), row));
      removed.forEach(expected::remove);
      put.forEach(row -> expected.put(row.id(), row));

      table = table.apply(NetworkTable.EMPTY.withMembers(put), removed);

      assertThat(table.members()).isEqualTo(List.copyOf(expected.values()));
    }
  }

  @Test
  void a_service_has_the_hash_of_released_versions_unless_it_lists_starting_tasks() {
    record Released(NetworkId network, Optional<String> vip, List<String> aliases) {}
    NetworkId id = new NetworkId("n".repeat(25));
    long released = TableDigest.hash(new Released(id, Optional.empty(), List.of()));

    assertThat(TableDigest.hash(new ServiceRow.Presence(id, Optional.empty(), List.of())))
        .isEqualTo(released);
    assertThat(
            TableDigest.hash(
                new ServiceRow.Presence(id, Optional.empty(), List.of(), List.of("10.0.0.2"))))
        .isNotEqualTo(released);
  }
}
