package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.RoleChange.Foreign;
import dev.waggle.manager.core.membership.cluster.RoleChange.NewRole;
import dev.waggle.manager.core.membership.cluster.RoleChange.SameRole;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RoleChangeTest {
  private static final Epoch FIRST = new Epoch(1, "a");
  private static final Epoch SECOND = new Epoch(2, "b");
  private static final List<ManagerAddress> MANAGERS =
      List.of(new ManagerAddress(nodeId("m1"), "10.0.0.1:2377"));

  private static Optional<RaftMembership> raftMembership(long n) {
    return Optional.of(new RaftMembership(RaftMembership.raftId(nodeId("n1"), n), List.of()));
  }

  private static NodeIdentity node(
      Role role, Optional<RaftMembership> raftMembership, Epoch epoch) {
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        nodeId("n1"),
        new ClusterId(id("c1")),
        role,
        Stage.MEMBER,
        epoch,
        List.of(),
        raftMembership,
        new Listeners(
            "0.0.0.0:2377",
            "10.0.0.9:2377",
            "10.0.0.9:2378",
            Optional.empty(),
            Optional.empty(),
            false),
        DiskIdentity.NONE);
  }

  private static RenewGrant grant(Role role, Optional<RaftMembership> raftMembership, Epoch epoch) {
    return new RenewGrant(
        role,
        "cert",
        "root",
        epoch,
        MANAGERS,
        raftMembership,
        Optional.empty(),
        OptionalLong.empty());
  }

  private static final NodeIdentity WORKER = node(Role.WORKER, Optional.empty(), FIRST);
  private static final NodeIdentity MANAGER = node(Role.MANAGER, raftMembership(2), FIRST);

  @Test
  void the_same_role_keeps_all_but_the_certificate() {
    assertThat(RoleChange.of(WORKER, grant(Role.WORKER, Optional.empty(), FIRST)))
        .isEqualTo(new SameRole(WORKER.withManagers(MANAGERS)));
    assertThat(RoleChange.of(MANAGER, grant(Role.MANAGER, raftMembership(2), FIRST)))
        .isEqualTo(new SameRole(MANAGER));
  }

  @Test
  void a_promoted_worker_stays_a_member_and_asks_to_become_a_voter() {
    NodeIdentity next = became(WORKER, grant(Role.MANAGER, raftMembership(5), FIRST));

    assertThat(next.role()).isEqualTo(Role.MANAGER);
    assertThat(next.raftMember()).isEqualTo(raftMembership(5));
    assertThat(next.stage()).isEqualTo(Stage.SEATING);
    assertThat(next.stage().isMember()).as("its tasks run on").isTrue();
    assertThat(next.managers()).isEqualTo(MANAGERS);
  }

  @Test
  void a_demoted_manager_has_no_raft_membership() {
    NodeIdentity next = became(MANAGER, grant(Role.WORKER, Optional.empty(), FIRST));

    assertThat(next.role()).isEqualTo(Role.WORKER);
    assertThat(next.raftMember()).isEmpty();
    assertThat(next.stage()).isEqualTo(Stage.MEMBER);
  }

  @Test
  void another_identity_in_the_log_begins_anew() {
    NodeIdentity next = became(MANAGER, grant(Role.MANAGER, raftMembership(7), FIRST));

    assertThat(next.raftMember()).isEqualTo(raftMembership(7));
    assertThat(next.stage()).isEqualTo(Stage.SEATING);
  }

  @Test
  void a_manager_of_an_earlier_epoch_keeps_its_log_until_it_is_demoted() {
    assertThat(RoleChange.of(MANAGER, grant(Role.MANAGER, Optional.empty(), SECOND)))
        .isEqualTo(new SameRole(MANAGER));
    NodeIdentity next = became(MANAGER, grant(Role.WORKER, Optional.empty(), SECOND));
    assertThat(next.epoch()).isEqualTo(SECOND);
    assertThat(next.raftMember()).isEmpty();
  }

  private static RenewGrant later(
      Role role, Optional<RaftMembership> raftMembership, long demotedEpoch) {
    return new RenewGrant(
        role,
        "cert",
        "root",
        SECOND,
        MANAGERS,
        raftMembership,
        Optional.empty(),
        OptionalLong.of(demotedEpoch));
  }

  /** The later epoch may stem from a backup that is older than the node's promotion. */
  @Test
  void no_later_epoch_deletes_a_log_by_what_its_state_had_from_the_start() {
    for (long demoted : List.of(0L, FIRST.count())) {
      assertThat(RoleChange.of(MANAGER, later(Role.WORKER, Optional.empty(), demoted)))
          .isInstanceOf(Foreign.class);
      assertThat(RoleChange.of(MANAGER, later(Role.MANAGER, raftMembership(7), demoted)))
          .isInstanceOf(Foreign.class);
    }
    assertThat(became(MANAGER, later(Role.WORKER, Optional.empty(), 2)).raftMember()).isEmpty();
    assertThat(became(MANAGER, later(Role.MANAGER, raftMembership(7), 2)).raftMember())
        .isEqualTo(raftMembership(7));
    assertThat(became(WORKER, later(Role.MANAGER, raftMembership(7), 0)).raftMember())
        .isEqualTo(raftMembership(7));
  }

  @Test
  void an_answer_from_an_earlier_or_another_epoch_is_not_acted_on() {
    NodeIdentity forced = node(Role.MANAGER, raftMembership(2), SECOND);

    assertThat(RoleChange.of(forced, grant(Role.WORKER, Optional.empty(), FIRST)))
        .isInstanceOf(Foreign.class);
    assertThat(RoleChange.of(forced, grant(Role.WORKER, Optional.empty(), new Epoch(2, "other"))))
        .isInstanceOf(Foreign.class);
  }

  private static NodeIdentity became(NodeIdentity self, RenewGrant grant) {
    RoleChange change = RoleChange.of(self, grant);
    assertThat(change).isInstanceOf(NewRole.class);
    return ((NewRole) change).next();
  }
}
