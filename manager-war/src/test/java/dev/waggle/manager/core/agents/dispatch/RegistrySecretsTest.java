package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.leader.StateUpgrade;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.reading.policy.PolicyWarnings;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegistrySecretsTest {
  private final CommandRunner runner =
      new CommandRunner(
          cluster(),
          node("n1"),
          service("web").image("r.test/shop/web").registryAuth("b3du"),
          task("web", 1).on("n1").observed(TaskState.PREPARING),
          task("web", 2).on("n1").observed(TaskState.RUNNING),
          task("web", 3).on("n1").observed(TaskState.FAILED));

  private static SecretSpec login(String name, String prefix, String text) {
    return Payloads.secret(name, text)
        .withLabels(Map.of(Label.REGISTRY.key(), prefix, Label.ON_CHANGE.key(), "replace"));
  }

  private Command<SecretId> update(SecretSpec spec) {
    return SecretCommands.update(
        spec.nameOrEmpty(),
        runner.state().secretNamed(spec.nameOrEmpty()).orElseThrow().version().index(),
        spec);
  }

  private void store(StoredObject object) {
    runner.done((draft, _) -> {
      draft.put(object);
      return Verdict.accepted("");
    });
  }

  /** The credentials that the node is sent because of the command. Only the first task pulls. */
  private String sentAfter(Command<?> command) {
    ClusterState before = runner.state();
    runner.done(command);
    assertThat(runner.state().services().values())
        .containsExactlyElementsOf(before.services().values());
    List<AssignedTask> sent =
        AssignmentPlanner.diff(before, runner.state(), nodeId("n1"), 1, 2, new EarlyCheckRule())
            .map(AssignmentChange::tasks)
            .orElse(List.of());
    assertThat(sent).allMatch(one -> one.task().slot() == 1);
    return sent.isEmpty()
        ? ""
        : new String(RegistryAuth.decode(sent.getFirst().registryAuth().orElseThrow()), UTF_8);
  }

  @Test
  void a_task_that_pulls_has_the_newest_login_of_the_longest_prefix() {
    assertThat(sentAfter(SecretCommands.create(login("all", "r.test", "me:wide"))))
        .contains("wide");
    assertThat(sentAfter(SecretCommands.create(login("shop", "r.test/sho", "me:one")))).isEmpty();
    assertThat(sentAfter(update(login("shop", "r.test/shop", "")))).contains("one");
    assertThat(sentAfter(update(login("shop", "r.test/shop", "me:two")))).contains("two");
    assertThat(sentAfter(SecretCommands.create(login("shop", "r.test/shop", "me:three"))))
        .contains("three");
    assertThat(sentAfter(SecretCommands.remove("shop"))).contains("wide");
    assertThat(sentAfter(SecretCommands.remove("all"))).isEqualTo("own");
  }

  @Test
  void the_login_of_the_service_follows_that_of_the_secret() {
    runner.done(SecretCommands.create(login("all", "r.test", "me:pw")));
    assertThat(
            AssignmentPlanner.completeSet(runner.state(), nodeId("n1"), 1, 1, new EarlyCheckRule())
                .tasks())
        .filteredOn(one -> one.task().slot() == 1)
        .singleElement()
        .satisfies(one -> {
          assertThat(one.logins()).hasSize(2).endsWith("b3du");
          assertThat(one.withoutCredentials().logins()).isEmpty();
        });
  }

  @Test
  void a_login_for_another_registry_is_no_fallback() {
    runner.done(SecretCommands.create(login("all", "r.test", "me:pw")));
    TaskSpec task = runner.state().serviceNamed("web").orElseThrow().spec().taskTemplateOrEmpty();
    RegistryAccount own = RegistryAccount.of(Payloads.bytes("me:own"));
    assertThat(RegistrySecrets.logins(runner.state(), task, Optional.of(own.authFor("r.test/a"))))
        .hasSize(2);
    assertThat(RegistrySecrets.logins(runner.state(), task, Optional.of(own.authFor("s.test/a"))))
        .hasSize(1);
  }

  /** Returns every kind of command by which a secret can claim the registry prefix. */
  private List<Command<?>> claims(String prefix) {
    runner.done(
        SecretCommands.create(
            Payloads.secret("b", "me:old").withLabels(Map.of(Label.ON_CHANGE.key(), "replace"))));
    return List.of(
        SecretCommands.create(login("c", prefix, "me:new")),
        SecretCommands.create(login("b", prefix, "me:old")),
        SecretCommands.create(login("b", prefix, "me:new")),
        update(login("b", prefix, "")),
        update(login("b", prefix, "me:new")));
  }

  @Test
  void a_prefix_has_one_secret() {
    runner.done(SecretCommands.create(login("a", "docker.io", "me:pw")));
    claims("index.docker.io")
        .forEach(claim -> assertThat(runner.refused(() -> claim)).contains("the secret a already"));
  }

  @Test
  void label_and_content_are_checked_together_when_only_one_is_sent() {
    runner.done(SecretCommands.create(login("a", "r.test", "me:pw")));
    runner.done(SecretCommands.create(Payloads.secret("b", "hush")));
    assertThat(
            runner.refused(
                () -> SecretCommands.replace("a", Payloads.bytes("hush"), Optional.empty())))
        .contains("USER:PASSWORD");
    assertThat(runner.refused(() -> update(login("b", "s.test", "")))).contains("USER:PASSWORD");
  }

  @Test
  void a_label_that_had_no_effect_keeps_none_until_the_secret_is_created_again() {
    SecretSpec stored = login("b", "r.test", "me:early");
    runner.done(SecretCommands.create(stored));
    Cluster cluster = runner.state().cluster().orElseThrow();
    store(cluster.withBookkeeping(cluster.bookkeeping().withFormat(4)));

    runner.done((draft, context) -> {
      new StateUpgrade().decide(draft, context);
      return Verdict.accepted(true);
    });

    assertThat(RegistrySecrets.byPrefix(runner.state())).isEmpty();
    assertThat(PolicyWarnings.of(runner.state(), Clusters.WALL_CLOCK))
        .singleElement()
        .asString()
        .contains("Secret b", "inactive.dev.waggle.registry", "create the secret again");
    assertThat(sentAfter(SecretCommands.create(stored))).contains("early");
    assertThat(PolicyWarnings.of(runner.state(), Clusters.WALL_CLOCK)).isEmpty();
  }

  @Test
  void the_report_names_only_the_secret() {
    runner.done(SecretCommands.create(login("all", "r.test", "me:pw")));
    assertThat(
            PolicyReport.of(
                runner.state(), runner.state().serviceNamed("web").orElseThrow(), _ -> true))
        .extracting(PolicyReport::summary)
        .containsExactly("its image is pulled with the secret all");
  }
}
