package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.membership.cluster.NewCluster.Addresses;
import dev.waggle.manager.core.membership.cluster.NewCluster.Authority;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.DispatcherConfig;
import dev.waggle.model.spec.cluster.OrchestrationConfig;
import dev.waggle.model.spec.cluster.RaftSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterCommandsTest {
  private static final ClusterSpec EMPTY =
      new ClusterSpec(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);

  private static NewNode joining(String name, Role role) {
    return new NewNode(
        nodeId(name),
        role,
        Availability.ACTIVE,
        "pem of " + name,
        NodeDescription.EMPTY,
        name + ":2377",
        role == Role.MANAGER ? Optional.of(name + ":2378") : Optional.empty());
  }

  private static NewCluster founding(Optional<ClusterSpec> spec) {
    return new NewCluster(
        new ClusterId(id("c1")),
        spec,
        new Addresses(Optional.empty(), 0, 0),
        new Authority("key", "cert", TlsInfo.EMPTY, new JoinTokens("SWMTKN-1-x-w", "SWMTKN-1-x-m")),
        joining("m1", Role.MANAGER));
  }

  static CommandRunner founded() {
    CommandRunner runner = new CommandRunner();
    runner.done(ClusterCommands.create(founding(Optional.empty())));
    return runner;
  }

  private static Cluster cluster(CommandRunner runner) {
    return runner.state().cluster().orElseThrow();
  }

  private static Node node(CommandRunner runner, String name) {
    return runner.state().nodes().get(nodeId(name)).orElseThrow();
  }

  private static void update(CommandRunner runner, ClusterSpec spec, TokenRotation rotation) {
    runner.done(ClusterCommands.update(cluster(runner).version().index(), spec, rotation));
  }

  @Test
  void a_faulty_spec_at_init_is_refused_as_settings_that_could_not_be_made() {
    ClusterSpec hurried =
        EMPTY.withCaConfig(
            new CaConfig(
                Optional.of(Duration.ofMinutes(10)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Extra.NONE));
    Rejection refused =
        catchThrowableOfType(
                RejectedException.class,
                () -> ClusterCommands.create(founding(Optional.of(hurried))))
            .rejection();
    assertThat(refused)
        .isEqualTo(
            new Rejection.ByEngine(
                Rejection.EngineKind.SYSTEM,
                "error updating cluster settings: rpc error: code = InvalidArgument desc = minimum"
                    + " certificate expiry time is: 1h0m0s"));
  }

  @Test
  void a_swarm_begins_with_the_networks_that_every_host_has() {
    CommandRunner runner = founded();
    assertThat(runner.state().networks())
        .extracting(Network::name)
        .containsExactlyInAnyOrder("bridge", "host", "ingress");
    assertThat(runner.state().networks())
        .filteredOn(network -> !network.spec().isIngress())
        .allSatisfy(network -> {
          assertThat(network.spec().labelsOrEmpty())
              .containsEntry("com.docker.swarm.predefined", "true");
          assertThat(network.driverState().orElseThrow().name()).contains(network.name());
        });
  }

  @Test
  void a_swarm_begins_with_docker_s_defaults_and_its_founder_as_member_of_the_log() {
    CommandRunner runner = founded();

    assertThat(cluster(runner).spec()).isEqualTo(ClusterSpec.DEFAULT);
    assertThat(cluster(runner).defaultAddrPool()).contains(List.of("10.0.0.0/8"));
    assertThat(cluster(runner).subnetSize()).isEqualTo(24);
    assertThat(cluster(runner).dataPathPort()).isEqualTo(4789);
    assertThat(cluster(runner).joinTokens().orElseThrow().manager()).isEqualTo("SWMTKN-1-x-m");
    assertThat(node(runner, "m1").role()).isEqualTo(Role.MANAGER);
    assertThat(node(runner, "m1").bookkeeping().raftId()).contains(RaftIds.ofFounder(nodeId("m1")));
    assertThat(node(runner, "m1").status().state()).isEqualTo(NodeState.UNKNOWN);
  }

  @Test
  void at_init_what_is_left_out_or_zero_gets_the_default() {
    CommandRunner runner = new CommandRunner();
    ClusterSpec sent =
        new ClusterSpec(
            Optional.empty(),
            Optional.of(Map.of("a", "b")),
            Optional.of(new OrchestrationConfig(Optional.of(0L), Extra.NONE)),
            Optional.of(
                new RaftSettings(
                    Optional.of(0L),
                    Optional.empty(),
                    Optional.of(7L),
                    Optional.empty(),
                    Optional.empty(),
                    Extra.NONE)),
            Optional.of(new DispatcherConfig(Optional.of(Duration.ZERO), Extra.NONE)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    runner.done(ClusterCommands.create(founding(Optional.of(sent))));

    ClusterSpec spec = cluster(runner).spec();
    assertThat(spec.name()).contains("default");
    assertThat(spec.labels()).contains(Map.of("a", "b"));
    assertThat(spec.taskHistoryRetentionLimit()).as("0 is a value").isZero();
    assertThat(spec.raft().orElseThrow().snapshotInterval()).contains(10_000L);
    assertThat(spec.raft().orElseThrow().logEntriesForSlowFollowers()).contains(7L);
    assertThat(spec.heartbeatPeriod()).hasSeconds(5);
  }

  @Test
  void founding_again_changes_nothing_and_another_swarm_is_refused() {
    CommandRunner runner = founded();
    Cluster before = cluster(runner);
    runner.done(ClusterCommands.create(founding(Optional.empty())));
    assertThat(cluster(runner)).isEqualTo(before);

    NewCluster other =
        new NewCluster(
            new ClusterId(id("c2")),
            Optional.empty(),
            Addresses.DEFAULT,
            founding(Optional.empty()).authority(),
            joining("m1", Role.MANAGER));
    assertThat(runner.refused(() -> ClusterCommands.create(other))).contains(id("c1"));
  }

  @Test
  void managers_get_ids_in_the_log_that_are_never_used_twice_workers_none() {
    CommandRunner runner = founded();
    Admitted second = runner.done(ClusterCommands.admit(joining("m2", Role.MANAGER)));
    Admitted worker = runner.done(ClusterCommands.admit(joining("w1", Role.WORKER)));
    Admitted third = runner.done(ClusterCommands.admit(joining("m3", Role.MANAGER)));
    Admitted again = runner.done(RoleCommands.readmit(nodeId("m2")));

    assertThat(second.raftId()).contains(id("m2") + ".2");
    assertThat(worker.raftId()).isEmpty();
    assertThat(third.raftId()).contains(id("m3") + ".3");
    assertThat(again.raftId()).contains(id("m2") + ".4");
    assertThat(node(runner, "m2").bookkeeping().raftId()).contains(id("m2") + ".4");
    assertThat(node(runner, "w1").bookkeeping().certificatePem()).contains("pem of w1");
  }

  @Test
  void admitting_a_node_that_is_there_answers_the_same() {
    CommandRunner runner = founded();
    Admitted first = runner.done(ClusterCommands.admit(joining("m2", Role.MANAGER)));
    long index = node(runner, "m2").version().index();

    assertThat(runner.done(ClusterCommands.admit(joining("m2", Role.MANAGER)))).isEqualTo(first);
    assertThat(node(runner, "m2").version().index()).isEqualTo(index);
  }

  @Test
  void nobody_is_admitted_before_there_is_a_cluster() {
    assertThat(new CommandRunner().refused(() -> ClusterCommands.admit(joining("w1", Role.WORKER))))
        .contains("Manager is being prepared");
  }

  @Test
  void only_a_manager_that_is_known_gets_another_id() {
    CommandRunner runner = founded();
    runner.done(ClusterCommands.admit(joining("w1", Role.WORKER)));

    assertThat(runner.refused(() -> RoleCommands.readmit(nodeId("w1"))))
        .contains("is not a manager");
    assertThat(runner.refused(() -> RoleCommands.readmit(nodeId("x")))).contains("NotFound");
  }

  @Test
  void a_renewed_certificate_is_kept_and_of_a_manager_where_its_log_is_reached() {
    CommandRunner runner = founded();
    runner.done(ClusterCommands.admit(joining("m2", Role.MANAGER)));
    runner.done(ClusterCommands.admit(joining("w1", Role.WORKER)));
    runner.done(ClusterCommands.recordRenewal(nodeId("m2"), "newer", Optional.of("a:2")));
    runner.done(ClusterCommands.recordRenewal(nodeId("w1"), "newest", Optional.of("b:2")));

    assertThat(node(runner, "m2").bookkeeping().certificatePem()).contains("newer");
    assertThat(node(runner, "m2").bookkeeping().raftAddr()).contains("a:2");
    assertThat(node(runner, "w1").bookkeeping().certificatePem()).contains("newest");
    assertThat(node(runner, "w1").bookkeeping().raftAddr()).isEmpty();
  }

  @Test
  void at_update_what_is_left_out_goes_back_to_zero() {
    CommandRunner runner = founded();
    update(runner, EMPTY, TokenRotation.NONE);

    ClusterSpec spec = cluster(runner).spec();
    assertThat(spec.orchestration().orElseThrow().taskHistoryRetentionLimit()).contains(0L);
    assertThat(spec.dispatcher().orElseThrow().heartbeatPeriod()).isEmpty();
    assertThat(spec.labels()).contains(Map.of());
  }

  @Test
  void a_rotated_token_has_another_secret_part_and_the_other_stays() {
    CommandRunner runner = founded();
    update(runner, ClusterSpec.DEFAULT, new TokenRotation(true, false, false));
    JoinTokens tokens = cluster(runner).joinTokens().orElseThrow();

    assertThat(tokens.worker()).matches("SWMTKN-1-x-[0-9a-z]{25}");
    assertThat(tokens.manager()).isEqualTo("SWMTKN-1-x-m");
    assertThat(cluster(runner).bookkeeping().workerToken()).isEqualTo(tokens.worker());
  }

  @Test
  void an_old_version_is_out_of_sequence() {
    CommandRunner runner = founded();

    assertThat(
            runner.refused(
                () -> ClusterCommands.update(99, ClusterSpec.DEFAULT, TokenRotation.NONE)))
        .contains("update out of sequence");
  }

  @Test
  void faults_are_refused_by_name() {
    CommandRunner runner = founded();
    ClusterSpec named = ClusterSpec.DEFAULT.withName("other");

    assertThat(runner.refused(() -> ClusterCommands.update(1, named, TokenRotation.NONE)))
        .isEqualTo("swarm spec must be named \"default\"");
  }

  @Test
  void keys_and_tokens_are_in_no_text() {
    assertThat(founding(Optional.empty()).toString())
        .doesNotContain("key=")
        .doesNotContain("SWMTKN-1-x");
  }
}
