package dev.waggle.manager.core.membership.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManagerListTest {
  private static ManagerList managersWithVoters(String... raftIds) {
    return new ManagerList(
        List.of(Members.OTHER),
        Stream.of(raftIds).map(id -> new RaftMembership.Voter(id, "192.0.2.9:2378")).toList());
  }

  @Test
  void a_demoted_manager_stays_among_the_voters_on_its_disk() {
    assertThat(managersWithVoters("b.2", "c.3").applyTo(Members.MANAGER)).isEmpty();
    assertThat(managersWithVoters("a.1", "c.3").applyTo(Members.MANAGER)).isPresent();
  }

  @Test
  void a_manager_that_is_left_alone_before_its_join_has_ended_is_not_taken_for_a_founder() {
    assertThat(managersWithVoters("a.1").applyTo(Members.MANAGER.withStage(Stage.ISSUED)))
        .isEmpty();
    assertThat(managersWithVoters("a.1").applyTo(Members.MANAGER)).isPresent();
  }
}
