package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueOrdersTest extends Team {
  @Test
  void a_new_value_starts_no_stopped_service() {
    shop.world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_web"))));
    shop.world.pass(10);

    assertThat(anna.set(Assignment.set("PAY", "live-2"))).isTrue();
    shop.converge();
    assertThat(shop.world.running("shop_web")).isEmpty();
    assertThat(env("web")).contains("PAY=live-2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"plain", "a b #c", "pa$word", "${PAY}", "it's \"x\" \\n $a", "two\nlines", " ü "})
  void a_value_arrives_as_it_was_typed(String text) {
    assertThat(job.set(Assignment.set("DSN", text))).as(job.said).isTrue();

    assertThat(env("web")).contains("DSN=" + text, "PAY=live-1");
    assertThat(env("worker")).contains("DSN=" + text);
  }

  @Test
  void only_the_services_that_use_it_are_written() {
    ServiceSpec worker = shop.world.stored("shop_worker").spec();
    shop.world.deploy(worker.withReplicas(3));

    assertThat(ben.set(Assignment.set("PAY", "live-2"))).as(ben.said).isTrue();
    assertThat(ben.set(Assignment.set("key.txt", "key-2"))).as(ben.said).isTrue();

    assertThat(env("web")).contains("PAY=live-2");
    assertThat(secret()).isEqualTo("key-2");
    assertThat(shop.world.stored("shop_worker").spec().replicas()).isEqualTo(3);
  }

  @Test
  void what_is_set_or_unset_does_not_return_with_an_old_copy() {
    copyToBen();
    assertThat(job.set(Assignment.set("PAY", "live-2"))).isTrue();
    assertThat(job.order(Assignment.Verb.UNSET, "DEBUG")).isTrue();

    anna.release();

    assertThat(env("web")).containsExactly("PAY=live-2");
    assertThat(ben.deploy()).isFalse();
  }

  @Test
  void only_the_warnings_that_the_change_causes_are_shown() {
    anna.with("compose.yaml", FILE.replace("worker:1", "worker:1\n    pull_policy: never"))
        .with(".env", "PAY=live-1\nDSN=x\n")
        .release();
    assertThat(anna.said).contains("pull_policy");

    assertThat(ben.order(Assignment.Verb.UNSET, "DSN")).as(ben.said).isTrue();

    assertThat(ben.said).contains("variable DSN").doesNotContain("pull_policy");
  }

  @Test
  void a_value_that_nothing_uses_is_stored_and_named() {
    assertThat(ben.set(Assignment.set("later.env:X", "1"))).isTrue();

    assertThat(ben.said).contains("later.env:X: stored, but no deployed service uses it");
    assertThat(shop.history()).hasSize(1);
  }

  @Test
  void what_the_files_need_cannot_be_unset() {
    assertThat(ben.order(Assignment.Verb.UNSET, "key.txt")).isFalse();
    assertThat(ben.order(Assignment.Verb.UNSET, "TYPO")).isFalse();
    assertThat(ben.said).contains("has no value TYPO");
  }

  @Test
  void a_key_sets_no_profile() {
    assertThat(job.set(Assignment.set("COMPOSE_PROFILES", "backup"))).isFalse();
    assertThat(ben.set(Assignment.set("COMPOSE_PROFILES", "backup"))).isTrue();

    assertThat(image("backup")).isEqualTo("backup:1");
  }

  @Test
  void it_works_after_a_rollback_to_a_deploy_with_only() {
    anna.edit(".env", "live-1", "live-2")
        .with(StackSource.ONLY_FILE, "services: {worker: {profiles: [--only]}}");
    assertThat(anna.deploy(it -> it.withCompose(List.of(StackSource.ONLY_FILE)))).isTrue();
    shop.converge();
    assertThat(job.edit("compose.yaml", "worker:1", "worker:2").deploy()).isTrue();
    failAndGoBack(job);

    assertThat(ben.set(Assignment.set("DEBUG", "no"))).as(ben.said).isTrue();

    assertThat(env("worker")).contains("DEBUG=no");
    assertThat(image("worker")).isEqualTo("worker:1");
  }

  @Test
  void it_releases_nothing_that_only_has_left_out() {
    anna.edit("compose.yaml", "worker:1", "worker:2")
        .edit("compose.yaml", "[key]", "[key]\n    user: a");
    anna.with(StackSource.ONLY_FILE, "services: {worker: {profiles: [--only]}}");
    assertThat(anna.deploy(it -> it.withCompose(List.of(StackSource.ONLY_FILE)))).isTrue();

    assertThat(ben.set(Assignment.set("DEBUG", "no"))).isFalse();
    assertThat(ben.set(Assignment.set("PAY", "live-2"))).isTrue();
    assertThat(image("worker")).isEqualTo("worker:1");
  }
}
