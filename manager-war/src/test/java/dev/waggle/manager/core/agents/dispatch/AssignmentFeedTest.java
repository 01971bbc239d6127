package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static dev.waggle.manager.core.agents.dispatch.World.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.payload.ConfigCommands;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.stack.LogDeletion;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.Complete;
import dev.waggle.protocol.ManagerMessage.Incremental;
import dev.waggle.protocol.ManagerMessage.NodesGone;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.logs.LogRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AssignmentFeedTest {
  private static final long TERM = 4;

  private final World world = new World().withWorkers("w1", "w2");
  private final AssignmentFeed feed = new AssignmentFeed(node("w1"), TERM, new EarlyCheckRule());
  private final Task mine = task("t1", "w1", TaskState.ASSIGNED);

  private AssignmentChange change() {
    Optional<ManagerMessage> next = feed.next(world.state);
    return ((Incremental) next.orElseThrow()).change();
  }

  @Test
  void a_step_towards_running_concerns_no_node_unless_the_task_is_new_to_it_or_to_stop() {
    Task running = task("t1", "w1", TaskState.RUNNING);

    assertThat(concerned(mine, running)).isEmpty();
    assertThat(concerned(task("t1", "w1", TaskState.PENDING), mine)).hasSize(1);
    assertThat(concerned(mine, running.withDesiredState(TaskState.SHUTDOWN))).hasSize(1);
    assertThat(concerned(mine, task("t1", "w1", TaskState.FAILED))).hasSize(1);
  }

  @Test
  void a_node_is_told_when_a_task_needs_its_registry_secret_no_more() {
    assertThat(concerned(mine, task("t1", "w1", TaskState.RUNNING), true)).hasSize(1);
  }

  private static Set<NodeId> concerned(Task before, Task after) {
    return concerned(before, after, false);
  }

  private static Set<NodeId> concerned(Task before, Task after, boolean logins) {
    return AssignmentPlanner.affectedNodes(
        List.of(
            new ClusterEvent(
                1, ObjectRef.of(after), Optional.of(before), Optional.of(after), Optional.empty())),
        logins);
  }

  @Test
  void the_first_message_is_all_that_the_node_has_to_run_with_specs_filled_in() {
    Task pending = task("t2", "w1", TaskState.PENDING);
    Task foreign = task("t3", "w2", TaskState.RUNNING);
    Task finished = task("t4", "w1", TaskState.SHUTDOWN);
    world.put(mine, pending, foreign, finished);
    AssignmentSet set = feed.completeSet(world.state).set();

    assertThat(set.tasks()).extracting(AssignedTask::id).containsExactly(mine.id(), finished.id());
    assertThat(set.tasks()).allMatch(told -> told.task().spec().isPresent());
    assertThat(set.tasks().getFirst().serviceName()).isEqualTo("web");
    assertThat(set.tasks().getFirst().registryAuth()).contains("secret-auth");
    assertThat(set.sequence()).isEqualTo(1);
    assertThat(set.fence().term()).isEqualTo(TERM);
    assertThat(set.fence().index()).isEqualTo(world.state.appliedIndex());
  }

  @Test
  void deleted_logs_reach_a_node_at_once_and_in_each_later_session() {
    Task ahead = mine.withCreatedAt(World.WALL.plusSeconds(3_600));
    world.put(ahead);
    assertThat(feed.completeSet(world.state).set().logs()).contains(LogRules.DEFAULT);
    world.run(LogDeletion.of("shop"));
    world.run(LogDeletion.of("shop"));
    Optional<LogRules> rules = ((Complete) feed.next(world.state).orElseThrow()).set().logs();

    assertThat(rules.orElseThrow().deleted())
        .containsExactly(new DeletedLogs("shop", ahead.createdAt()));
    assertThat(feed.next(world.state)).isEmpty();
    assertThat(feed.completeSet(world.state).set().logs()).isEqualTo(rules);
  }

  /** Otherwise an agent that rejected the older epoch would never get its assignments. */
  @Test
  void a_new_epoch_of_the_swarm_begins_with_a_complete_set() {
    world.put(mine);
    feed.completeSet(world.state);
    world.run(
        RoleCommands.forceNewEpoch(
            World.M1, 7, "m1:2377", new RaftMembership.Voter(World.M1 + ".1", "m1:2378")));
    AssignmentSet set = ((Complete) feed.next(world.state).orElseThrow()).set();
    assertThat(set.fence().epoch()).isEqualTo(7);
    assertThat(set.sequence()).isEqualTo(2);
    assertThat(set.tasks()).extracting(AssignedTask::id).containsExactly(mine.id());
    assertThat(feed.next(world.state)).isEmpty();
  }

  @Test
  void of_the_nodes_beside_it_those_that_were_removed_are_told_once() {
    List<NodeId> beside = List.of(node("w1"), node("w2"), node("stranger"));
    feed.completeSet(world.state);
    assertThat(feed.removalNotice(world.state, beside))
        .as("all are part of it, or of no concern")
        .isEmpty();
    world.run(NodeCommands.remove(node("w2").value(), true));
    NodesGone told = (NodesGone) feed.removalNotice(world.state, beside).orElseThrow();
    assertThat(told.nodes()).containsExactly(node("w2"));
    assertThat(told.fence().term()).isEqualTo(TERM);
    assertThat(told.fence().index()).isEqualTo(world.state.appliedIndex());
    assertThat(feed.removalNotice(world.state, beside)).isEmpty();
  }

  @Test
  void later_messages_say_what_changed_and_count_on() {
    feed.completeSet(world.state);
    world.put(mine);
    AssignmentChange added = change();
    assertThat(added.tasks()).extracting(AssignedTask::id).containsExactly(mine.id());
    assertThat(added.sequence()).isEqualTo(2);

    world.put(world.stored(mine).withDesiredState(TaskState.SHUTDOWN));
    AssignmentChange stopped = change();
    assertThat(stopped.tasks())
        .extracting(AssignedTask::desiredState)
        .containsExactly(TaskState.SHUTDOWN);
    assertThat(stopped.sequence()).isEqualTo(3);

    world.remove(world.stored(mine));
    AssignmentChange removed = change();
    assertThat(removed.removedTasks()).containsExactly(mine.id());
    assertThat(feed.sequence()).isEqualTo(4);
  }

  @Test
  void what_the_agent_reported_itself_and_what_concerns_others_is_not_told() {
    world.put(mine);
    feed.completeSet(world.state);
    Task stored = world.stored(mine);
    world.put(
        stored.withStatus(TaskStatus.of(stored.createdAt(), TaskState.RUNNING, "started")),
        task("t3", "w2", TaskState.ASSIGNED));

    assertThat(feed.next(world.state)).isEmpty();
    assertThat(feed.sequence()).isEqualTo(1);
  }

  @Test
  void a_terminal_task_stays_in_the_set_until_it_is_deleted() {
    world.put(mine);
    feed.completeSet(world.state);
    Task stored = world.stored(mine);
    world.put(stored.withStatus(TaskStatus.of(stored.createdAt(), TaskState.FAILED, "x")));

    assertThat(feed.next(world.state)).isEmpty();
  }

  @Test
  void a_node_that_is_taken_out_of_the_swarm_is_told_so() {
    feed.completeSet(world.state);
    world.run(NodeCommands.remove(node("w1").value(), true)).orThrow();

    assertThat(feed.next(world.state)).contains(AssignmentPlanner.removalNotice(world.state, TERM));
  }

  private SecretId secret(String name) {
    return world.run(SecretCommands.create(Payloads.secret(name, "bytes of " + name))).orThrow();
  }

  private ContainerSpec use(SecretId secret, ConfigId config) {
    return ContainerSpec.EMPTY
        .withSecrets(List.of(Payloads.secretRef("s", secret.value())))
        .withConfigs(List.of(Payloads.configRef("c", config.value())));
  }

  @Test
  void the_first_message_has_the_secrets_and_configs_of_live_tasks_and_no_others() {
    SecretId used = secret("s");
    secret("other");
    ConfigId config = world.run(ConfigCommands.create(Payloads.config("c", "text"))).orThrow();
    world.put(use(used, config), mine, task("t3", "w2", TaskState.RUNNING));
    AssignmentSet set = feed.completeSet(world.state).set();

    assertThat(set.secrets()).extracting(Secret::id).containsExactly(used);
    assertThat(set.secrets().getFirst().spec().data()).contains(Payloads.bytes("bytes of s"));
    assertThat(set.configs()).extracting(Config::id).containsExactly(config);
    assertThat(set.tasks().getFirst().serviceLabels()).isEqualTo(Map.of("tier", "front"));
    assertThat(set.toString()).doesNotContain("bytes of s", "text");

    Task stored = world.stored(mine);
    world.put(
        use(used, config),
        stored.withStatus(TaskStatus.of(stored.createdAt(), TaskState.FAILED, "x")));
    AssignmentSet later =
        new AssignmentFeed(node("w1"), TERM, new EarlyCheckRule()).completeSet(world.state).set();
    assertThat(later.tasks()).hasSize(1);
    assertThat(later.secrets()).isEmpty();
    assertThat(later.configs()).isEmpty();
  }

  @Test
  void a_secret_comes_with_its_first_task_and_goes_with_its_last() {
    SecretId used = secret("s");
    ConfigId config = world.run(ConfigCommands.create(Payloads.config("c", "text"))).orThrow();
    ContainerSpec container = use(used, config);
    Task second = task("t2", "w1", TaskState.ASSIGNED);
    feed.completeSet(world.state);
    world.put(container, mine);
    AssignmentChange added = change();
    assertThat(added.secrets()).extracting(Secret::id).containsExactly(used);
    assertThat(added.configs()).extracting(Config::id).containsExactly(config);

    world.put(container, second);
    assertThat(change().secrets()).isEmpty();

    Task one = world.stored(mine);
    world.put(container, one.withStatus(TaskStatus.of(one.createdAt(), TaskState.FAILED, "x")));
    assertThat(feed.next(world.state)).isEmpty();

    world.remove(world.stored(second));
    AssignmentChange ended = change();
    assertThat(ended.removedSecrets()).containsExactly(used);
    assertThat(ended.removedConfigs()).containsExactly(config);
    assertThat(ended.secrets()).isEmpty();
  }

  @Test
  void the_end_of_the_last_task_that_used_it_takes_a_secret_away_at_once() {
    SecretId used = secret("s");
    ConfigId config = world.run(ConfigCommands.create(Payloads.config("c", "text"))).orThrow();
    world.put(use(used, config), mine);
    feed.completeSet(world.state);
    Task one = world.stored(mine);
    world.put(
        use(used, config), one.withStatus(TaskStatus.of(one.createdAt(), TaskState.FAILED, "x")));
    AssignmentChange ended = change();

    assertThat(ended.tasks()).isEmpty();
    assertThat(ended.removedSecrets()).containsExactly(used);
    assertThat(ended.removedConfigs()).containsExactly(config);
  }

  @Test
  void a_secret_that_was_removed_is_not_told_any_more() {
    SecretId used = secret("s");
    ConfigId config = world.run(ConfigCommands.create(Payloads.config("c", "text"))).orThrow();
    world.put(use(used, config), mine);
    feed.completeSet(world.state);
    world.remove(world.state.secrets().get(used).orElseThrow());

    assertThat(change().removedSecrets()).containsExactly(used);
    assertThat(
            new AssignmentFeed(node("w1"), TERM, new EarlyCheckRule())
                .completeSet(world.state)
                .set()
                .secrets())
        .isEmpty();
  }
}
