package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BlowTest {
  private static final List<Fault> KINDS = List.of(Fault.values());

  @Test
  void two_seeds_in_a_row_share_out_the_pairs() {
    List<List<Blow>> all = ofSize(2, Optional.empty());

    assertThat(all).hasSize(2 * KINDS.size() * KINDS.size()).doesNotHaveDuplicates();
    assertThat(ofSize(2, Optional.of(7L)))
        .hasSize(all.size() / 2)
        .isSubsetOf(all)
        .doesNotContainAnyElementsOf(ofSize(2, Optional.of(8L)));
    assertThat(ofSize(2, Optional.of(8L))).hasSize(all.size() / 2).isSubsetOf(all);
  }

  @Test
  void a_seed_keeps_every_single_fault_and_lets_any_two_kinds_meet() {
    assertThat(ofSize(1, Optional.of(7L))).hasSize(2 * KINDS.size()).doesNotHaveDuplicates();
    assertThat(ofSize(2, Optional.of(7L)).stream().map(BlowTest::kinds).distinct())
        .hasSize(KINDS.size() * KINDS.size());
  }

  private static List<Fault> kinds(List<Blow> blows) {
    return blows.stream().map(Blow::fault).toList();
  }

  private static List<List<Blow>> ofSize(int size, Optional<Long> seed) {
    return Blow.singlesAndPairs(KINDS, seed).stream().filter(one -> one.size() == size).toList();
  }
}
