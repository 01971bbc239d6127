package dev.waggle.agent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManagerPickerTest {
  private static final NodeId SELF = id('a');
  private static final ManagerAddress OWN = manager('a');
  private static final ManagerAddress LEADER = manager('l');
  private static final ManagerAddress OTHER = manager('o');
  private static final List<ManagerAddress> KNOWN = List.of(LEADER, OTHER, OWN);

  private static NodeId id(char name) {
    return new NodeId(String.valueOf(name).repeat(25));
  }

  private static ManagerAddress manager(char name) {
    return new ManagerAddress(id(name), name + ":2377");
  }

  /** Returns pickers with different seeds, since random choices must not affect the result. */
  private static Stream<ManagerPicker> pickers() {
    return LongStream.range(0, 50)
        .mapToObj(seed -> new ManagerPicker(new SplittableRandom(seed)::nextLong));
  }

  private static List<ManagerAddress> round(ManagerPicker picker, List<ManagerAddress> known) {
    return known.stream()
        .flatMap(_ -> picker.next(known, SELF).stream())
        .map(LeaderRoute::manager)
        .toList();
  }

  @Test
  void without_managers_there_is_nobody_to_ask() {
    assertThat(new ManagerPicker(new SplittableRandom(1)::nextLong).next(List.of(), SELF))
        .isEmpty();
  }

  @Test
  void the_manager_of_the_same_node_is_asked_first() {
    assertThat(pickers()).allSatisfy(r -> assertThat(round(r, KNOWN)).startsWith(OWN));
  }

  @Test
  void nodes_without_a_manager_ask_in_orders_of_their_own() {
    assertThat(pickers().map(r -> round(r, List.of(LEADER, OTHER))).distinct()).hasSize(2);
  }

  @Test
  void a_manager_that_fell_silent_is_asked_last_until_it_answers() {
    assertThat(pickers())
        .allSatisfy(picker -> {
          picker.onSuccess(new LeaderRoute(LEADER, false));
          picker.onBroken(new LeaderRoute(LEADER, false));
          assertThat(round(picker, KNOWN)).containsExactly(OWN, OTHER, LEADER);
          assertThat(round(picker, KNOWN)).containsExactly(OWN, OTHER, LEADER);
        });
    List<ManagerAddress> far = List.of(LEADER, OTHER);
    Stream<List<ManagerAddress>> later =
        pickers()
            .peek(picker -> picker.onBroken(new LeaderRoute(LEADER, false)))
            .peek(picker -> picker.onSuccess(new LeaderRoute(LEADER, false)))
            .peek(picker -> round(picker, far))
            .map(picker -> round(picker, far));
    assertThat(later.distinct()).hasSize(2);
  }

  @Test
  void a_manager_that_only_ended_the_session_is_asked_first() {
    assertThat(pickers())
        .allSatisfy(picker -> {
          picker.onSuccess(new LeaderRoute(LEADER, false));
          assertThat(round(picker, KNOWN)).containsExactly(LEADER, OWN, OTHER);
        });
  }

  @Test
  void whoever_a_redirect_names_is_next_then_that_one_by_way_of_who_named_it() {
    ManagerPicker picker = new ManagerPicker(new SplittableRandom(1)::nextLong);
    LeaderRoute asked = picker.next(KNOWN, SELF).orElseThrow();
    picker.onRedirect(asked, LEADER);
    assertThat(picker.next(KNOWN, SELF)).isEqualTo(Optional.of(new LeaderRoute(LEADER, false)));
    assertThat(picker.next(KNOWN, SELF)).isEqualTo(Optional.of(new LeaderRoute(OWN, true)));
  }
}
