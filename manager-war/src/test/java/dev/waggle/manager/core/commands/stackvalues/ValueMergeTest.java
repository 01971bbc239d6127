package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValuePlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueMergeTest extends Team {
  @Test
  void one_person_adds_a_line_changes_it_changes_it_back_and_deletes_it() {
    for (String line : List.of("MAIL=a", "MAIL=b", "MAIL=a", "", "MAIL=a")) {
      anna.with(".env", "PAY=live-1\n" + line).release();

      assertThat(env("web")).containsExactlyInAnyOrder(("PAY=live-1 " + line).split(" "));
    }
  }

  @Test
  void a_checkout_without_the_files_changes_nothing_and_an_unset_variable_blocks_nothing() {
    for (Laptop bare : List.of(ben, job)) {
      bare.release();

      assertThat(shop.history()).hasSize(1);
      assertThat(bare.planned.orElseThrow().kept()).containsExactly("DEBUG", "PAY", "key.txt");
    }
  }

  @Test
  void a_job_that_writes_one_line_keeps_the_others() {
    for (String line : List.of("MAIL=new", "SMS=new", "")) {
      job.with(".env", line).with("key.txt", "").release();
    }

    assertThat(env("web")).containsExactly("DEBUG=false", "MAIL=new", "PAY=live-1", "SMS=new");
    assertThat(secret()).isEqualTo("key-1");
  }

  @Test
  void an_emptied_file_removes_nothing() {
    anna.with(".env", "").release();

    assertThat(env("web")).contains("PAY=live-1");
  }

  @Test
  void an_empty_value_needs_an_order() {
    job.shell.put("DEBUG", "");
    assertThat(job.deploy()).isFalse();
    assertThat(job.said).contains("--empty DEBUG");
    assertThat(anna.edit(".env", "live-1", "").deploy()).isFalse();

    job.shell.put("DEBUG", "");
    assertThat(job.deploy(it -> it.withSet(Optional.of(List.of(Assignment.set("DEBUG", ""))))))
        .isTrue();
    assertThat(env("web")).containsExactly("DEBUG=", "PAY=live-1");
  }

  @Test
  void an_old_copy_keeps_a_colleague_s_changes_and_brings_its_own() {
    copyToBen();
    ben.edit(".env", "live-1", "live-2\nSENTRY=on").with("key.txt", "key-2").release();

    anna.edit(".env", "false", "no").release();

    assertThat(env("web")).containsExactly("DEBUG=no", "PAY=live-2", "SENTRY=on");
    assertThat(secret()).isEqualTo("key-2");
    assertThat(anna.said)
        .contains("PAY in .env is an old copy", "ben has set")
        .doesNotContain("live-", "key-");
    assertThat(anna.planned.orElseThrow().changes())
        .containsExactly(new ValuePlan.Change("DEBUG", StackPlan.Action.UPDATE, "from .env"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PAY=live-3", ""})
  void two_changes_of_one_value_are_a_conflict(String line) {
    copyToBen();
    ben.edit(".env", "live-1", "live-2").release();

    assertThat(anna.edit(".env", "PAY=live-1", line).deploy()).isFalse();
    assertThat(anna.said).contains("env pull --stack shop", "env set PAY --stack shop");
  }

  @Test
  void without_a_record_what_an_administrator_has_replaced_does_not_return() {
    copyToBen();
    anna.with(".env", "PAY=live-2").with("key.txt", "key-2").release();

    assertThat(ben.deploy()).isFalse();
    assertThat(ben.said)
        .contains("PAY in .env would undo", "DEBUG in .env would undo", "key.txt would undo");
    job.shell.put("DEBUG", "false");
    assertThat(job.deploy()).isFalse();
  }

  @Test
  void a_job_s_tags_come_in_any_order_and_outlast_a_laptop_s_deploy() {
    ben.isJob = true;
    for (String tag : List.of("a", "b", "a", "c", "b")) {
      Laptop runner = tag.equals("a") ? ben : job;
      runner.shell.put("TAG", tag);
      runner.release();
      anna.release();

      assertThat(image("web")).isEqualTo("web:" + tag);
    }
  }

  @Test
  void a_changed_line_replaces_her_own_variable_from_the_shell() {
    anna.shell.put("DEBUG", "once");
    anna.release();
    anna.edit(".env", "false", "no").release();

    assertThat(env("worker")).contains("DEBUG=no");
  }

  @Test
  void a_value_outlives_a_commit_that_does_not_use_it() {
    job.with("compose.yaml", "services: {web: {image: 'web:1'}}").release();
    job.with("compose.yaml", FILE).release();

    assertThat(env("worker")).contains("DEBUG=false");
    assertThat(secret()).isEqualTo("key-1");
  }

  @Test
  void a_line_that_was_deleted_with_only_stays_deleted() {
    anna.edit(".env", "DEBUG=false", "")
        .with(StackSource.ONLY_FILE, "services: {web: {profiles: [--only]}}");
    assertThat(anna.deploy(it -> it.withCompose(List.of(StackSource.ONLY_FILE)))).isTrue();
    job.release();

    assertThat(env("worker")).contains("DEBUG=true");
    assertThat(env("web")).containsExactly("PAY=live-1");
  }

  @Test
  void a_variable_that_cannot_reach_an_env_file_is_named() {
    job.shell.put("PAY", "live-2");
    job.release();

    assertThat(job.said).contains("PAY of the shell does not reach the services that read .env");
    assertThat(shop.stack().values().values()).noneMatch(value -> value.key().isShell());
  }

  @Test
  void the_choice_of_profiles_is_kept_and_follows_its_line() {
    anna.edit(".env", "PAY", "COMPOSE_PROFILES=backup\nPAY").release();
    assertThat(KeptInputs.names(shop.stack()).profiles()).containsExactly("backup");
    anna.edit(".env", "COMPOSE_PROFILES=backup", "").release();
    assertThat(KeptInputs.names(shop.stack()).profiles()).isEmpty();

    assertThat(ben.deploy(it -> it.withProfiles(List.of("backup")))).isTrue();
    job.edit("compose.yaml", "backup:1", "backup:2").release();
    assertThat(image("backup")).isEqualTo("backup:2");
  }

  @Test
  void a_tracked_env_file_follows_its_commits_also_back() {
    String file = FILE.replace("image: worker:1", "image: worker:1\n    env_file: app.env");
    for (String text : List.of("LOG=info\nA=1", "LOG=debug\nA=1", "LOG=info", "LOG=")) {
      Laptop runner = text.contains("debug") ? anna : job;
      runner.committed.add("app.env");
      runner.with("compose.yaml", file).with("app.env", text).release();

      assertThat(env("worker"))
          .filteredOn(it -> it.matches("(LOG|A)=.*"))
          .containsExactlyInAnyOrder(text.split("\n"));
    }
  }

  @Test
  void a_mounted_env_file_has_the_same_bytes_from_each_checkout() {
    String file = FILE.replace("secrets: [key]", "volumes: ['./.env:/app/.env:ro']");
    anna.with("compose.yaml", file)
        .with(".env", "\ufeff# note\r\nPAY='live-1'\r\nDEBUG=false")
        .release();
    long revision = shop.stack().newestNumber();

    ben.with("compose.yaml", file).release();
    ben.with(".env", "PAY=live-1").release();
    anna.release();

    assertThat(shop.stack().newestNumber()).isEqualTo(revision);
  }

  @Test
  void a_kept_line_follows_a_new_value_of_what_it_refers_to() {
    String file = FILE.replace("web:${TAG:-1}", "${IMAGE}");
    anna.with("compose.yaml", file).edit(".env", "PAY", "TAG=1\nIMAGE=web:${TAG}\nPAY").release();
    job.with("compose.yaml", file).shell.put("TAG", "2");
    job.release();

    assertThat(image("web")).isEqualTo("web:2");
  }

  @Test
  void a_file_with_a_faulty_line_deletes_nothing_below_it() {
    assertThat(anna.edit(".env", "PAY=", "P AY=").deploy()).isFalse();
    assertThat(anna.said).contains("write NAME=VALUE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env_file: key.txt",
        "label_file: key.txt",
        "volumes: [./key.txt:/a]",
        "user: ${PW}",
        "command: ${PW}"
      })
  void a_key_uses_a_secret_s_value_only_as_a_secret(String keys) {
    String file =
        "secrets: {key: {file: key.txt}, pw: {environment: PW}}\nservices:\n  web:\n    image: web:1\n    ";
    anna.with("compose.yaml", file).with("key.txt", "A=hunter").with(".env", "PW=hunter");
    assertThat(anna.deploy(it -> it.withPrune(true))).as(anna.said).isTrue();

    assertThat(job.with("compose.yaml", file + keys).deploy()).isFalse();
    assertThat(job.said).contains("is kept for shop_").doesNotContain("hunter");
  }

  @Test
  void a_key_s_tag_does_not_narrow_an_administrator_but_never_becomes_root() {
    job.shell.put("TAG", "2");
    job.release();

    anna.edit("compose.yaml", "env_file: .env", "env_file: .env\n    user: web").release();

    assertThat(anna.edit("compose.yaml", "user: web", "cap_add: [SYS_ADMIN]").deploy()).isFalse();
    assertThat(anna.said).contains("give TAG yourself");
    assertThat(anna.set(Assignment.set("TAG", "2"))).isTrue();
    assertThat(anna.deploy()).as(anna.said).isTrue();
  }

  @Test
  void a_secret_that_was_replaced_by_hand_stays() {
    shop.world.change(draft ->
        SecretCommands.replace("shop_key", Shop.bytes("key-2"), Optional.empty())
            .decide(draft, shop.world.now())
            .orThrow());
    shop.converge();

    anna.release();
    job.release();

    assertThat(secret()).isEqualTo("key-2");
  }

  @Test
  void values_outlive_the_stack_until_they_are_deleted() {
    shop.world.change(draft -> shop.stack().services().forEach(draft::remove));
    assertThat(ben.deploy()).as(ben.said).isTrue();
    assertThat(env("web")).contains("PAY=live-1");

    assertThatThrownBy(() -> swarm.submit(ValueCommands.delete("shop")))
        .hasMessageContaining("still has services");
    shop.world.change(draft -> shop.stack().services().forEach(draft::remove));
    swarm.submit(ValueCommands.delete("shop"));
    assertThat(ben.deploy()).isFalse();
    assertThat(anna.deploy()).as(anna.said).isTrue();
    assertThat(env("web")).contains("PAY=live-1");
  }

  @Test
  void revisions_give_the_values_of_a_stack_that_has_stored_none() {
    copyToBen();
    anna.edit(".env", "live-1", "live-2").release();
    shop.world.change(draft -> draft.remove(shop.stack().values()));
    anna.record = Optional.empty();

    assertThat(ben.deploy()).isFalse();
    job.release();
    anna.release();

    assertThat(shop.history()).hasSize(2);
    assertThat(KeptInputs.rows(shop.stack()))
        .extracting(row -> row.key().label() + " " + row.by())
        .containsExactly(".env:DEBUG anna", ".env:PAY anna", "key.txt anna");
  }

  @Test
  void an_edit_that_changes_no_spec_is_kept_for_the_editor() {
    ben.with("compose.yaml", FILE + "# a comment").release();

    assertThat(KeptInputs.text(shop.stack(), shop.stack().revision(1).orThrow()).files())
        .containsEntry("compose.yaml", Shop.bytes(FILE + "# a comment"));
  }
}
