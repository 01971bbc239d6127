package dev.waggle.manager.core.commands.payload;

import static dev.waggle.manager.core.commands.payload.Payloads.config;
import static dev.waggle.manager.core.commands.payload.Payloads.configRef;
import static dev.waggle.manager.core.commands.payload.Payloads.secret;
import static dev.waggle.manager.core.commands.payload.Payloads.secretRef;
import static dev.waggle.manager.core.commands.payload.Payloads.using;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.reap.PayloadReaper;
import dev.waggle.manager.core.reading.lists.PayloadList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadReplacerTest {
  private static final Map<String, String> LABEL = Map.of("dev.waggle.on-change", "replace");

  private final CommandRunner runner = new CommandRunner(Clusters.cluster());

  private SecretId created(String name) {
    return runner.done(SecretCommands.create(secret(name, "old").withLabels(LABEL)));
  }

  private static ServiceSpec user(String name, SecretId id) {
    return using(name, List.of(secretRef("pw", id.value())), List.of());
  }

  private void create(ServiceSpec spec) {
    runner.done(ServiceCommands.create(spec, Optional.of("auth")));
  }

  private Service service(String name) {
    return runner.state().serviceNamed(name).orElseThrow();
  }

  private static Set<String> ids(ServiceSpec spec) {
    return PayloadIds.of(spec.taskTemplateOrEmpty());
  }

  private Secret current() {
    return runner.state().secretNamed("pw").orElseThrow();
  }

  private static Command<Replaced> replace(String reference, String text) {
    return SecretCommands.replace(reference, Payloads.bytes(text), Optional.empty());
  }

  /** Updates the secret as {@code docker stack deploy} does. */
  private Command<SecretId> deploy(SecretSpec spec) {
    return SecretCommands.update("pw", current().version().index(), spec);
  }

  private void decide(Decider decider) {
    runner.done((draft, context) -> {
      draft.requestFullCheck();
      decider.decide(draft, context);
      return Verdict.accepted("");
    });
  }

  @Test
  void a_new_object_takes_over_the_name_and_all_users() {
    SecretId old =
        runner.done(SecretCommands.create(secret("pw", "old").withLabels(Map.of("a", "b"))));
    create(user("web", old));
    create(user("job", old).withMode(new ServiceMode.GlobalJob()));
    Service job = service("job");

    Replaced replaced = runner.done(replace("pw", "new"));

    ClusterState loaded = ClusterState.of(runner.state().snapshot());
    assertThat(PayloadList.secrets(loaded, Map.of()).orThrow()).containsExactly(current());
    assertThat(current().key()).isEqualTo(replaced.id()).isNotEqualTo(old.value());
    assertThat(current().spec().data()).contains(Payloads.bytes("new"));
    assertThat(current().spec().labelsOrEmpty()).containsEntry("a", "b");
    Secret kept = References.secret(loaded, old.value()).orThrow();
    assertThat(kept.spec().data()).contains(Payloads.bytes("old"));
    assertThat(EngineJson.api().toJson(kept)).doesNotContain("Bookkeeping");
    assertThat(EngineJson.log().fromCbor(EngineJson.log().toCbor(kept), Secret.class))
        .isEqualTo(kept);
    assertThat(ids(service("web").spec())).containsExactly(replaced.id());
    assertThat(ids(service("web").previousSpec().orElseThrow())).containsExactly(old.value());
    assertThat(service("web").bookkeeping().registryAuth()).contains("auth");
    assertThat(ids(service("job").spec())).containsExactly(replaced.id());
    assertThat(service("job").jobStatus()).isEqualTo(job.jobStatus());
  }

  @Test
  void a_config_is_replaced_in_the_same_way() {
    ConfigId old = runner.done(ConfigCommands.create(config("page", "old")));
    create(using("web", List.of(), List.of(configRef("page", old.value()))));

    Replaced replaced =
        runner.done(ConfigCommands.replace("page", Payloads.bytes("new"), Optional.empty()));

    assertThat(PayloadList.configs(runner.state(), Map.of()).orThrow())
        .extracting(Config::key)
        .containsExactly(replaced.id());
    assertThat(ids(service("web").spec())).containsExactly(replaced.id());
  }

  @ParameterizedTest
  @EnumSource(names = {"UPDATING", "PAUSED"})
  void a_service_in_an_update_keeps_its_way_back(UpdateState state) {
    create(user("web", created("pw")));
    runner.done(replace("pw", "wrong"));
    UpdateStatus status = new UpdateStatus(state, Optional.empty(), Optional.empty(), "");
    decide((draft, _) -> draft.put(service("web").withUpdateStatus(status)));

    assertThat(runner.refused(() -> replace("pw", "right")))
        .contains("service web", "roll it back");

    Command<ServiceId> back = new ServiceRollback(Optional.empty(), true).command("web");
    assertThat(runner.refused(() -> AllOrNone.of(List.of(back, replace("pw", "right")))))
        .startsWith("request 2: service web has just been rolled back");
    runner.done(back);
    runner.done(replace("pw", "right"));
  }

  @Test
  void the_same_bytes_with_other_labels_change_the_labels() {
    SecretId old = created("pw");
    Map<String, String> labels = Map.of("dev.waggle.on-change", "replace", "owner", "b");

    assertThat(runner.done(SecretCommands.create(secret("pw", "old").withLabels(labels))))
        .isEqualTo(old);
    assertThat(current().spec().labelsOrEmpty()).isEqualTo(labels);
  }

  @Test
  void the_reaper_checks_only_what_a_round_concerns() {
    SecretId old = created("pw");
    runner.done(replace("pw", "new"));

    Draft quiet = new Draft(runner.state());
    new PayloadReaper().decide(quiet, Clusters.at(0));
    assertThat(quiet.isUnchanged()).isTrue();

    runner.done((draft, context) -> {
      Verdict<Replaced> replaced = replace("pw", "newer").decide(draft, context);
      new PayloadReaper().decide(draft, context);
      return replaced;
    });
    assertThat(runner.state().supersededSecrets()).extracting(Secret::id).containsExactly(old);
  }

  @Test
  void the_same_bytes_reach_a_service_that_was_rolled_back() {
    SecretId old = created("pw");
    create(user("web", old));
    create(user("api", old));
    Replaced replaced = runner.done(replace("pw", "new"));
    runner.done(new ServiceRollback(Optional.empty(), true).command("web"));
    Service upToDate = service("api");

    assertThat(runner.done(replace("pw", "new"))).isEqualTo(replaced);

    assertThat(ids(service("web").spec())).containsExactly(replaced.id());
    assertThat(service("api")).isEqualTo(upToDate);
    assertThat(runner.done(replace("pw", "new")).changed()).isFalse();
  }

  @Test
  void the_same_bytes_change_nothing() {
    SecretId old = created("pw");
    Secret before = current();

    assertThat(runner.done(replace("pw", "old"))).isEqualTo(new Replaced(old.value(), false));
    assertThat(created("pw")).isEqualTo(old);
    assertThat(runner.state().secrets().stream()).containsExactly(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_repeated_request_gets_the_same_result(boolean changed) {
    Replaced result = new Replaced(Clusters.id("x"), changed);

    assertThat(replace("pw", "new").replayResult(result.toString())).contains(result);
  }

  @Test
  void what_was_replaced_meanwhile_is_a_conflict() {
    SecretId old = created("pw");
    long seen = current().version().index();
    runner.done(replace("pw", "new"));

    assertThat(runner.refused(() -> replace(old.value(), "newer"))).contains("has been replaced");
    assertThat(runner.refused(() -> SecretCommands.update(old.value(), seen, secret("pw", ""))))
        .contains("has been replaced");
    assertThat(
            runner.refused(
                () -> SecretCommands.replace("pw", Payloads.bytes("x"), Optional.of(seen))))
        .contains("secret pw has changed since");
  }

  @Test
  void new_bytes_are_checked_as_those_of_a_new_secret() {
    created("pw");
    String large = "x".repeat(512_000);

    assertThat(runner.refused(() -> replace("pw", large)))
        .startsWith("invalid Data: secret data must");
    assertThat(runner.refused(() -> deploy(secret("pw", large).withLabels(LABEL))))
        .contains("less than 512000");
    assertThat(
            runner.refused(
                () -> deploy(secret("pw", "x").withLabels(Map.of("dev.waggle.on-change", "yes")))))
        .contains("must have the value replace");
  }

  @Test
  void create_replaces_only_if_both_have_the_label() {
    create(user("web", created("pw")));
    runner.done(SecretCommands.create(secret("plain", "old")));

    assertThat(runner.refused(() -> SecretCommands.create(secret("pw", "new"))))
        .contains("already exists");
    for (String name : List.of("plain", "PW")) {
      assertThat(runner.refused(() -> SecretCommands.create(secret(name, "new").withLabels(LABEL))))
          .contains("already exists");
    }
    SecretId next = runner.done(SecretCommands.create(secret("pw", "new").withLabels(LABEL)));
    assertThat(ids(service("web").spec())).containsExactly(next.value());
  }

  @Test
  void an_update_with_the_label_touches_no_service_and_info_says_so_later() {
    SecretId old = created("pw");
    create(user("web", old));
    Service before = service("web");
    assertThat(runner.refused(() -> deploy(secret("pw", "new"))))
        .endsWith("only updates to Labels are allowed");
    assertThat(
            runner.refused(
                () -> SecretCommands.update("pw", 0, secret("pw", "new").withLabels(LABEL))))
        .endsWith("out of sequence");

    runner.done(deploy(secret("pw", "new").withLabels(LABEL)));

    assertThat(current().id()).isNotEqualTo(old);
    assertThat(service("web")).isEqualTo(before);
    Instant then = current().createdAt();
    assertThat(OutdatedUsers.warnings(runner.state(), then.plusSeconds(299))).isEmpty();
    assertThat(OutdatedUsers.warnings(runner.state(), then.plusSeconds(301)))
        .singleElement()
        .asString()
        .endsWith("run: docker service update --secret-rm pw --secret-add pw web");
    runner.done(replace("pw", "newer"));
    assertThat(OutdatedUsers.warnings(runner.state(), then.plusSeconds(301))).isEmpty();
  }

  @Test
  void remove_takes_all_contents_of_the_name_and_none_that_is_used() {
    create(user("web", created("pw")));
    runner.done(deploy(secret("pw", "new").withLabels(LABEL)));

    assertThat(runner.refused(() -> SecretCommands.remove("pw")))
        .endsWith("following service: web");
    runner.done(ServiceCommands.remove("web"));
    runner.done(SecretCommands.remove("pw"));
    assertThat(runner.state().secrets().isEmpty()).isTrue();
    assertThat(runner.state().payloadBytes()).isZero();
  }

  @Test
  void the_reaper_waits_for_specs_and_tasks() {
    SecretId old = created("pw");
    create(user("web", old));
    runner.done(deploy(secret("pw", "second").withLabels(LABEL)));
    decide(new PayloadReaper());
    assertThat(runner.state().secrets().contains(old)).as("in the current spec").isTrue();

    runner.done(replace("pw", "third"));
    decide(new PayloadReaper());
    assertThat(runner.state().supersededSecrets())
        .as("in the previous spec")
        .extracting(Secret::id)
        .containsExactly(old);

    SecretId third = current().id();
    decide(new ReplicatedOrchestrator());
    runner.done(replace("pw", "fourth"));
    runner.done(replace("pw", "fifth"));
    decide(new PayloadReaper());
    assertThat(runner.state().supersededSecrets())
        .as("in a task")
        .extracting(Secret::id)
        .contains(third)
        .doesNotContain(old);

    Task task = runner.state().tasksOf(service("web").id()).getFirst();
    TaskStatus ended = TaskStatus.of(Instant.EPOCH, TaskState.SHUTDOWN, "");
    decide((draft, context) -> draft.put(TaskTransitions.observed(task, ended, context)));
    decide(new PayloadReaper());
    assertThat(runner.state().secrets().contains(third)).isFalse();
  }
}
