package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.membership.backup.BackupCommands;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValuePlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ways in which a value could get lost, come back, or reach a key. */
class ValueFaultsTest extends Team {
  private static final String WITH_PASSWORD = FILE + "  pw: {environment: PW}\n";

  private void replace(String secret, String text) {
    shop.world.change(draft ->
        SecretCommands.replace(secret, Shop.bytes(text), Optional.empty())
            .decide(draft, shop.world.now())
            .orThrow());
    shop.world.pass(20);
  }

  private void forgetStoredValues() {
    shop.world.change(draft -> draft.remove(shop.stack().values()));
    anna.record = Optional.empty();
  }

  @Test
  void a_secret_that_was_replaced_before_values_were_stored_does_not_return() {
    forgetStoredValues();
    replace("shop_key", "key-2");
    assertThat(anna.deploy()).isFalse();
    assertThat(anna.said).contains("key.txt would undo");
  }

  @Test
  void nor_do_the_lines_of_an_env_file_that_fills_a_secret() {
    anna.edit("compose.yaml", "file: key.txt", "file: .env").release();
    copyToBen();
    replace("shop_key", "PAY=live-2\nDEBUG=false");
    assertThat(ben.deploy()).isFalse();
  }

  @Test
  void undoing_another_value_keeps_a_secret_that_was_replaced_since() {
    anna.edit(".env", "live-1", "live-2").release();
    replace("shop_key", "key-2");
    assertThat(ben.rollBack(Optional.of(1L), Optional.empty())).as(ben.said).isTrue();
    assertThat(env("web")).contains("PAY=live-1");
    assertThat(secret()).isEqualTo("key-2");
  }

  @Test
  void so_does_going_back_from_a_failed_release() {
    ServiceId worker = shop.world.stored("shop_worker").id();
    shop.world.hang(task -> task.serviceId().equals(worker));
    assertThat(anna.edit("compose.yaml", "worker:1", "worker:2").deploy()).isTrue();
    replace("shop_key", "key-2");
    assertThat(ben.rollBack(Optional.of(1L), Optional.of(2L))).as(ben.said).isTrue();
    assertThat(secret()).isEqualTo("key-2");
  }

  @Test
  void so_does_one_service_s_rollback_unless_it_undoes_nothing_else() {
    anna.with("key.txt", "key-2").edit("compose.yaml", "TAG:-1", "TAG:-2").release();
    shop.world.rollBack("shop_web");
    assertThat(List.of(image("web"), secret())).containsExactly("web:1", "key-2");
    shop.world.pass(20);
    replace("shop_key", "key-3");
    shop.world.rollBack("shop_web");
    assertThat(secret()).isEqualTo("key-2");
    shop.world.pass(20);
    job.release();
    assertThat(secret()).isEqualTo("key-3");
  }

  @Test
  void a_value_from_after_the_backup_is_no_old_copy_in_the_restored_swarm() {
    StackValues backedUp = shop.stack().values();
    anna.edit(".env", "live-1", "live-2").release();
    shop.world.change(draft -> {
      draft.put(backedUp.withVersion(shop.stack().values().version()));
      Cluster cluster = draft.state().cluster().orElseThrow();
      Cluster.Restoration restored =
          new Cluster.Restoration(
              Instant.EPOCH, Optional.empty(), false, Optional.empty(), false, Optional.empty());
      draft.put(
          cluster.withBookkeeping(cluster.bookkeeping().withRestoration(Optional.of(restored))));
    });
    swarm.submit(BackupCommands.recordRestore());
    assertThat(ben.set(Assignment.set("DEBUG", "no"))).isTrue();
    assertThat(anna.edit(".env", "false", "no").deploy()).as(anna.said).isTrue();
    assertThat(env("web")).contains("PAY=live-2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_service_that_only_had_left_out_gets_no_old_value_back(boolean isTrimmed) {
    anna.edit(".env", "false", "no")
        .with(StackSource.ONLY_FILE, "services: {worker: {profiles: [--only]}}");
    assertThat(anna.deploy(it -> it.withCompose(List.of(StackSource.ONLY_FILE)))).isTrue();
    shop.converge();
    ben.edit("compose.yaml", "worker:1", "worker:2").release();
    if (isTrimmed) {
      shop.world.change(draft -> draft.remove(shop.stack().revision(1).orThrow()));
    }
    assertThat(ben.rollBack(Optional.of(2L), Optional.empty())).as(ben.said).isTrue();
    assertThat(image("worker")).isEqualTo("worker:1");
    assertThat(env("worker")).contains("DEBUG=no");
  }

  @Test
  void a_failed_release_of_a_large_secret_can_be_undone() {
    anna.with("key.txt", "a".repeat(400_000)).release();
    assertThat(anna.with("key.txt", "b".repeat(400_000)).deploy()).as(anna.said).isTrue();
    failAndGoBack(anna);
    assertThat(secret().charAt(0)).isEqualTo('a');
  }

  @Test
  void a_key_cannot_fill_the_state_with_values_that_nothing_uses() {
    for (int count = 1; count <= 4; count++) {
      assertThat(job.set(Assignment.set("./big" + count, "a".repeat(400_000))))
          .isEqualTo(count < 4);
    }
    assertThat(job.said).contains("a stack can have");
  }

  @Test
  void a_rollback_names_a_tag_that_goes_back_to_its_line() {
    anna.edit(".env", "PAY", "TAG=1\nPAY").release();
    job.shell.put("TAG", "2");
    job.release();
    assertThat(ben.rollBack(Optional.empty(), Optional.empty())).isTrue();
    assertThat(ben.planned.orElseThrow().changes())
        .containsExactly(new ValuePlan.Change("TAG", StackPlan.Action.UPDATE, "as in revision 2"));
  }

  @Test
  void a_repeated_order_gets_the_first_one_s_answer() {
    ben.sendsTwice = true;
    for (String name : List.of("PAY", "later.env:X")) {
      assertThat(ben.set(Assignment.set(name, "2"))).as(ben.said).isTrue();
      assertThat(ben.order(Assignment.Verb.UNSET, name)).as(ben.said).isTrue();
    }
  }

  @Test
  void a_new_line_sees_the_new_lines_that_it_refers_to() {
    assertThat(ben.set(Assignment.set("PAY", "live-2"))).isTrue();
    anna.edit(".env", "DEBUG", "USER_NAME=u\nLOGIN=${USER_NAME}:p\nDSN=${LOGIN}@db\nDEBUG")
        .release();
    assertThat(env("worker")).contains("DSN=u:p@db");
  }

  @Test
  void a_key_cannot_store_a_file_that_nobody_can_read() {
    anna.edit("compose.yaml", "env_file: .env", "env_file: [{path: raw.env, format: raw}]")
        .with("raw.env", "A=1")
        .release();
    job.files.put("compose.yaml", anna.files.get("compose.yaml"));
    assertThat(job.with("raw.env", "export B=\"x\\nA=2\"").deploy()).isFalse();
    assertThat(job.said).contains("raw.env");
    anna.release();
    assertThat(env("web")).containsExactly("A=1");
  }

  @Test
  void a_variable_s_secret_is_replaced_only_by_text() {
    anna.with("compose.yaml", WITH_PASSWORD.replace("[key]", "[key, pw]"))
        .edit(".env", "PAY", "PW=a\nPAY")
        .release();
    assertThatThrownBy(() -> replace("shop_pw", "a\0b")).hasMessageContaining("PW is no text");
    anna.release();
  }

  @Test
  void settling_a_pending_value_gives_a_key_no_secret() {
    assertThat(job.with("key.txt", "mine").deploy()).isTrue();
    failAndGoBack(job);
    job.files.remove("key.txt");
    job.edit("compose.yaml", "secrets: [key]", "volumes: ['./key.txt:/a:ro']");
    Assignment discard = new Assignment("key.txt", Assignment.Verb.DISCARD, Optional.empty());
    assertThat(job.deploy(it -> it.withSet(Optional.of(List.of(discard))))).isFalse();
    assertThat(job.said).contains("is kept for shop_key");
  }

  @Test
  void nor_does_a_secret_that_is_set_while_nothing_uses_it() {
    ben.with("compose.yaml", "services: {web: {image: 'web:1'}}").release();
    assertThat(ben.set(Assignment.set("key.txt", "A=hunter"))).isTrue();
    job.with("compose.yaml", "services: {web: {image: 'web:1', env_file: key.txt}}");
    assertThat(job.deploy()).isFalse();
    assertThat(job.said).contains("is kept for shop_key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DSN=${PW}",
        "X=${PW}\nDSN=$X",
        "DSN=${NO:?$PW}",
        "COMPOSE_PROJECT_NAME=$PW\nDSN=${PW}"
      })
  void nor_does_a_line_that_refers_to_it(String lines) {
    String file = WITH_PASSWORD.replace("env_file: .env", "").replace("[key]", "[key, pw]");
    anna.with("compose.yaml", file).edit(".env", "PAY", "PW=hunter\nPAY").release();
    assertThat(job.with("compose.yaml", file).with(".env", lines).deploy()).isFalse();
    assertThat(job.said).doesNotContain("hunter");
  }
}
