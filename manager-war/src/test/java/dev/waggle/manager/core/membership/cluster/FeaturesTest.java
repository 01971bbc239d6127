package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.commands.session.Swarms.OLDER;
import static dev.waggle.manager.core.commands.session.Swarms.UPGRADED;
import static dev.waggle.manager.core.commands.session.Swarms.member;
import static dev.waggle.manager.core.commands.session.Swarms.ofFormat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.rules.network.NetworkUpgrade;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeaturesTest {
  private static final Command<Boolean> STORE = storing(Feature.CONSOLE_SESSIONS);

  private static Command<Boolean> storing(Feature feature) {
    return (draft, context) ->
        Features.require(draft, context, feature)
            .<Verdict<Boolean>>map(Verdict::refused)
            .orElse(Verdict.accepted(true));
  }

  private static long format(CommandRunner runner) {
    return runner.state().cluster().orElseThrow().bookkeeping().format();
  }

  private static Node node(CommandRunner runner, String name) {
    return runner.state().nodes().get(Clusters.nodeId(name)).orElseThrow();
  }

  private static Command<Admitted> join(String name, Role role, OptionalLong reads) {
    return OlderNodes.withFormatCheck(
        role,
        reads,
        ClusterCommands.admit(
            new NewNode(
                Clusters.nodeId(name),
                role,
                Availability.ACTIVE,
                "pem",
                NodeDescription.EMPTY,
                name + ":2377",
                Optional.of(name + ":2378").filter(_ -> role == Role.MANAGER))));
  }

  /** A released version reports its format, and would be taken to support any row added to it. */
  @Test
  void the_released_formats_keep_their_features() {
    long newestReleased = 6; // of 0.4 and 0.5
    assertThat(Stream.of(Feature.values()).filter(one -> one.format() <= newestReleased))
        .extracting(one -> one.format() + " " + one)
        .containsExactly(
            "0 AUTOLOCK",
            "0 REMOTE_CLIENTS",
            "0 ROOT_ROTATION",
            "2 OVERLAY_NETWORKS",
            "3 CONSOLE_SESSIONS",
            "3 REPLACED_SECRETS",
            "3 REPLACED_CONFIGS",
            "4 LEASES",
            "4 INGRESS_EXTENSIONS",
            "5 NETWORK_POOLS",
            "5 SECRET_DRIVERS",
            "5 CLUSTER_VOLUMES",
            "5 POLICIES",
            "5 EXTERNAL_CA",
            "5 STACK_REVISIONS",
            "6 PULL_AHEAD",
            "6 LOOPBACK_PORTS",
            "6 OWN_NAMES",
            "6 ONE_OFF",
            "6 LOCAL_DATA",
            "6 JOB_TIMEOUT",
            "6 STORED_IMAGES",
            "6 VOLUME_MOVES");
    assertThat(Cluster.FORMAT).isBetween(newestReleased, newestReleased + 1);
  }

  @Test
  void each_feature_waits_for_its_own_format_and_raises_the_state_no_further() {
    for (Feature feature : Feature.values()) {
      long needed = feature.format();
      if (needed > Features.BASE_FORMAT) {
        CommandRunner mixed =
            new CommandRunner(ofFormat(2), member("m2", Role.MANAGER, OptionalLong.of(needed - 1)));
        assertThat(mixed.refused(() -> storing(feature))).contains(feature.subject(), ": m2;");
        CommandRunner ready =
            new CommandRunner(ofFormat(2), member("m2", Role.MANAGER, OptionalLong.of(needed)));
        ready.done(storing(feature));
        assertThat(format(ready)).isEqualTo(needed);
      }
    }
  }

  @Test
  void format_2_is_raised_once_every_manager_reads_the_next_whatever_the_workers_run() {
    CommandRunner runner =
        new CommandRunner(
            ofFormat(2),
            member("leader", Role.MANAGER, OLDER),
            member("m2", Role.MANAGER, UPGRADED),
            member("w", Role.WORKER, OLDER));
    runner.done(STORE);
    assertThat(format(runner)).isEqualTo(3);
  }

  @Test
  void an_older_manager_is_named_and_so_is_an_older_worker_that_is_to_become_one() {
    CommandRunner runner =
        new CommandRunner(
            ofFormat(2), member("m2", Role.MANAGER, OLDER), member("w", Role.WORKER, OLDER));
    Node worker = node(runner, "w");
    assertThat(OlderNodes.refusal(runner.state(), worker, Role.MANAGER)).isEmpty();
    runner.done((draft, _) -> {
      draft.put(worker.withSpec(worker.spec().withRole(Role.MANAGER)));
      return Verdict.accepted(true);
    });
    assertThat(runner.refused(() -> STORE))
        .contains("such a version: m2, w; upgrade and start them");
  }

  @Test
  void format_4_waits_for_a_manager_that_reads_only_3_and_then_keeps_such_nodes_out() {
    OptionalLong third = OptionalLong.of(3);
    Command<Boolean> reach =
        (draft, context) -> Verdict.accepted(Features.tryEnable(draft, context, Feature.LEASES));
    CommandRunner mixed = new CommandRunner(ofFormat(2), member("m2", Role.MANAGER, third));
    assertThat(mixed.done(reach)).isFalse();
    mixed.done(STORE);
    assertThat(format(mixed)).isEqualTo(3);
    mixed.done(join("m3", Role.MANAGER, third));

    CommandRunner upgraded = new CommandRunner(ofFormat(2), member("m2", Role.MANAGER, UPGRADED));
    assertThat(upgraded.done(reach)).isTrue();
    upgraded.done(STORE);
    assertThat(format(upgraded)).isEqualTo(4);
    assertThat(upgraded.refused(() -> join("m3", Role.MANAGER, third))).contains("as a worker");
  }

  @Test
  void format_1_gets_its_ingress_network_first() {
    CommandRunner runner = new CommandRunner(ofFormat(1), member("m2", Role.MANAGER, UPGRADED));
    for (int round = 0; round < 2; round++) {
      assertThat(runner.refused(() -> STORE)).contains("upgrade to be complete");
      runner.done((draft, context) -> {
        NetworkUpgrade.step(draft, _ -> true, context);
        return Verdict.accepted(true);
      });
    }
    runner.done(STORE);
    assertThat(format(runner)).isEqualTo(3);
    assertThat(runner.state().allocations().ingress()).isPresent();
    assertThat(Features.isEnabled(runner.state(), Feature.OVERLAY_NETWORKS)).isTrue();
  }

  @Test
  void a_manager_that_has_just_joined_counts_by_its_request() {
    CommandRunner runner = new CommandRunner(ofFormat(2));
    runner.done(join("m2", Role.MANAGER, UPGRADED));
    assertThat(Features.refusal(runner.state(), Feature.CONSOLE_SESSIONS)).isEmpty();
    runner.done(join("m3", Role.MANAGER, OLDER));
    assertThat(runner.refused(() -> STORE)).contains("have not reported");
  }

  @Test
  void a_promotion_waits_for_a_node_that_came_back_with_an_older_version() {
    for (OptionalLong reads : List.of(OLDER, UPGRADED)) {
      Node worker = node(new CommandRunner(member("w", Role.WORKER, reads)), "w");
      Node wanted = worker.withSpec(worker.spec().withRole(Role.MANAGER));
      ClusterState state = Clusters.clusterWith(ofFormat(3), () -> Stream.of(wanted));
      assertThat(Clusters.decided(new Promotion(), state, Clusters.at(1)).isUnchanged())
          .isEqualTo(reads.isEmpty());
    }
  }

  @Test
  void afterwards_an_older_node_can_only_be_a_worker() {
    CommandRunner runner =
        new CommandRunner(
            ofFormat(3), member("old", Role.WORKER, OLDER), member("new", Role.WORKER, UPGRADED));
    assertThat(runner.refused(() -> join("m2", Role.MANAGER, OLDER))).contains("join as a worker");
    runner.done(join("w2", Role.WORKER, OLDER));
    runner.done(join("m3", Role.MANAGER, UPGRADED));
    assertThat(OlderNodes.refusal(runner.state(), node(runner, "old"), Role.MANAGER)).isPresent();
    assertThat(OlderNodes.refusal(runner.state(), node(runner, "old"), Role.WORKER)).isEmpty();
    assertThat(OlderNodes.refusal(runner.state(), node(runner, "new"), Role.MANAGER)).isEmpty();
  }
}
