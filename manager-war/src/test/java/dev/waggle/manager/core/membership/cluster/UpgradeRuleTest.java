package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UpgradeRuleTest {
  private static final Optional<Release> OLD = Optional.of(Release.OLDEST_PEER);
  private static final Optional<Release> NEW = Optional.of(Release.CURRENT);
  private static final Clusters.Part USING_IT = Clusters.cluster().format(Release.CURRENT.format());

  private static final Command<Boolean> STORE =
      (draft, context) ->
          Verdict.of(true, UpgradeRule.require(draft, context, "a new kind", Release.CURRENT));

  private static Command<Boolean> run(Predicate<Node> where) {
    return (draft, context) ->
        Verdict.of(true, UpgradeRule.require(draft, context, "a new key", Release.CURRENT, where));
  }

  private static Node node(String name, Role role, Role wanted, Optional<Release> release) {
    Node plain = Clusters.node(name).build();
    return plain
        .withSpec(plain.spec().withRole(wanted))
        .withBookkeeping(plain.bookkeeping().withObservedRole(role).withRelease(release));
  }

  private static Node node(String name, Role role, Optional<Release> release) {
    return node(name, role, role, release);
  }

  private static CommandRunner swarm(Clusters.Part cluster, Node... nodes) {
    return new CommandRunner(cluster, () -> Stream.of(nodes));
  }

  private static long format(CommandRunner runner) {
    return runner.state().cluster().orElseThrow().bookkeeping().format();
  }

  private static Command<Admitted> join(Role role, Optional<Release> release) {
    return UpgradeRule.ifUpgraded(
        release,
        ClusterCommands.admit(
            new NewNode(
                Clusters.nodeId("joining"),
                role,
                Availability.ACTIVE,
                "pem",
                NodeDescription.EMPTY,
                "joining:2377",
                role == Role.MANAGER ? Optional.of("joining:2378") : Optional.empty())));
  }

  @Test
  void the_refusal_names_the_older_the_silent_and_the_coming_managers_and_changes_nothing() {
    CommandRunner runner =
        swarm(
            Clusters.cluster(),
            node("new", Role.MANAGER, NEW),
            node("old", Role.MANAGER, OLD),
            node("silent", Role.MANAGER, Optional.empty()),
            node("promoted", Role.WORKER, Role.MANAGER, OLD),
            node("worker", Role.WORKER, OLD));
    Draft draft = new Draft(runner.state());

    STORE.decide(draft, Clusters.at(1));

    assertThat(draft.isUnchanged()).isTrue();
    assertThat(runner.refused(() -> STORE))
        .contains(
            "a new kind needs Waggle %1$s on old, promoted, silent: install %1$s there"
                .formatted(Release.CURRENT.text()));
  }

  @Test
  void the_first_use_raises_the_format_whatever_the_workers_run() {
    CommandRunner runner =
        swarm(
            Clusters.cluster(),
            node("leader", Role.MANAGER, Optional.empty()),
            node("worker", Role.WORKER, OLD));

    runner.done(STORE);

    assertThat(format(runner)).isEqualTo(Release.CURRENT.format()).isGreaterThan(Cluster.FORMAT);
  }

  @Test
  void what_agents_must_know_waits_only_for_the_workers_that_may_run_it() {
    CommandRunner runner =
        swarm(USING_IT, node("new", Role.WORKER, NEW), node("old", Role.WORKER, OLD));

    assertThat(runner.refused(() -> run(_ -> true))).contains("a new key needs", " on old:");
    assertThat(runner.done(run(node -> node.hostname().equals("new")))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void an_older_node_joins_until_the_swarm_uses_something_new(Role role) {
    swarm(Clusters.cluster()).done(join(role, OLD));
    swarm(Clusters.cluster()).done(join(role, Optional.empty()));

    CommandRunner runner = swarm(USING_IT);
    assertThat(runner.refused(() -> join(role, OLD))).contains("then join");
    assertThat(runner.refused(() -> join(role, Optional.empty()))).contains("then join");
    runner.done(join(role, NEW));
  }

  @Test
  void an_older_worker_is_promoted_until_the_swarm_uses_something_new() {
    Node old = node("old", Role.WORKER, OLD);
    ClusterState before = swarm(Clusters.cluster(), old).state();
    ClusterState after = swarm(USING_IT, old).state();

    assertThat(UpgradeRule.promotionRefusal(before, old, Role.MANAGER)).isEmpty();
    assertThat(UpgradeRule.promotionRefusal(after, old, Role.WORKER)).isEmpty();
    assertThat(UpgradeRule.promotionRefusal(after, old, Role.MANAGER).orElseThrow().message())
        .contains("on old does not know", "then promote it");
    assertThat(UpgradeRule.promotionRefusal(after, node("new", Role.WORKER, NEW), Role.MANAGER))
        .isEmpty();
  }

  @Test
  void a_promotion_waits_for_a_node_that_came_back_with_an_older_release() {
    assertThat(promoted(OLD)).isFalse();
    assertThat(promoted(NEW)).isTrue();
  }

  private static boolean promoted(Optional<Release> release) {
    ClusterState state = swarm(USING_IT, node("w", Role.WORKER, Role.MANAGER, release)).state();
    return !Clusters.decided(new Promotion(), state, Clusters.at(1)).isUnchanged();
  }
}
