package dev.waggle.manager.core.agents.nettable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.testing.NetworkFixtures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RowSetTest {
  private static final NetworkId OWN = new NetworkId("a".repeat(25));
  private static final NetworkId OTHER = new NetworkId("b".repeat(25));

  private final SplittableRandom random = new SplittableRandom(1);
  private int visits;
  private final RowSet<MemberRow> rows =
      new RowSet<>(row -> {
        visits++;
        return List.of(row.addresses().getFirst().network());
      });

  private void change(int count, int among) {
    for (int i = 0; i < count; i++) {
      MemberRow row =
          NetworkFixtures.standalone(
              random.nextInt(among),
              random.nextBoolean() ? OWN : OTHER,
              "10.0.0." + random.nextInt(3));
      rows.set(row.id(), Optional.of(row).filter(_ -> random.nextInt(4) > 0));
    }
  }

  private TableDigest digest() {
    long[] sums = new long[TableDigest.BUCKETS];
    rows.addHashes(Set.of(OWN), sums);
    return TableDigest.of(sums);
  }

  @Test
  void the_kept_sums_are_those_of_the_rows() {
    for (int step = 0; step < 50; step++) {
      change(40, 100);
      assertThat(digest())
          .isEqualTo(
              TableDigest.of(NetworkTable.EMPTY.withMembers(rows.rowsFor(Set.of(OWN), Set.of()))));
    }
  }

  @Test
  void a_change_and_a_session_that_lacks_it_visit_few_rows() {
    change(2_000, 2_000);
    rows.markSent();
    TableDigest held = digest();
    visits = 0;

    change(4, 2_000);
    assertThat(rows.changes(Set.of(OWN), Set.of(OWN), new ArrayList<>())).hasSizeLessThan(5);
    assertThat(rows.rowsFor(Set.of(OWN), Set.copyOf(digest().sameBuckets(held)))).isNotEmpty();

    assertThat(visits).isLessThan(100);
  }
}
