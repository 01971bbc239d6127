package dev.waggle.agent.core.names;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.RandomTables;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that incrementally updated names equal those built from the last table. */
class NamesPropertyTest {
  private static final NameView SHARED =
      NameView.of(List.of(Shop.FRONT.id(), Shop.SECRET.id()), Optional.empty());
  private static final NameView OF_STACK =
      NameView.of(List.of(Shop.BACK.id(), Shop.FRONT.id(), Shop.SECRET.id()), Optional.of("shop"));

  static LongStream seeds() {
    return SeedShare.current().of(1, 16);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(SeedShare.TAG)
  void the_parts_that_are_written_add_up_to_the_names_of_the_last_table(long seed) {
    RandomTables tables = new RandomTables(seed);
    DnsCatalog catalog = DnsCatalog.EMPTY.next(tables.table());
    Map<Integer, String> written = new TreeMap<>(catalog.zone(SHARED).files().parts());
    Zone.Overrides overrides = overrides(catalog, Optional.empty());
    for (int step = 0; step < 15; step++) {
      DnsCatalog next = catalog.next(tables.next());
      Optional<Map<Integer, String>> parts = next.zone(SHARED).partsSince(catalog.zone(SHARED));
      if (parts.isEmpty()) {
        written.clear();
      }
      written.putAll(parts.orElseGet(() -> next.zone(SHARED).files().parts()));
      written.values().removeIf(String::isEmpty);
      overrides = overrides(next, Optional.of(overrides));

      DnsCatalog anew = DnsCatalog.EMPTY.next(tables.table());
      Zone.Overrides overridesAnew = overrides(anew, Optional.empty());
      assertThat(written).as("step %s", step).isEqualTo(anew.zone(SHARED).files().parts());
      assertThat(overrides.names()).containsAll(overridesAnew.names());
      assertThat(overrides.files().hosts().lines().toList())
          .containsAll(overridesAnew.files().hosts().lines().toList())
          .isSubsetOf(anew.zone(OF_STACK).files().hosts().lines().toList());
      catalog = next;
    }
  }

  @Test
  void a_name_has_no_more_addresses_than_fit_a_message() {
    MemberRow model = Shop.member(Shop.TABLE, "web2").withNames(List.of());
    List<MemberRow> tasks =
        IntStream.rangeClosed(0, NetworkNames.MAX_ADDRESSES)
            .mapToObj(i ->
                model
                    .withId("many" + i)
                    .withAddresses(
                        List.of(MemberRow.Address.of(Shop.FRONT.id(), Ipv4.text(0x0a000000L + i)))))
            .toList();

    assertThat(
            DnsCatalog.EMPTY
                .next(Shop.TABLE.withMembers(tasks))
                .zone(SHARED)
                .addresses("tasks.web"))
        .hasSize(NetworkNames.MAX_ADDRESSES);
  }

  private static Zone.Overrides overrides(DnsCatalog catalog, Optional<Zone.Overrides> earlier) {
    return catalog.zone(OF_STACK).overrides(catalog.zone(SHARED), earlier);
  }
}
