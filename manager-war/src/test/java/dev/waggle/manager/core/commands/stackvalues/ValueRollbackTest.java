package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.StackContent;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValuePlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ValueRollbackTest extends Team {
  private void rollBack(long to) {
    assertThat(ben.rollBack(Optional.of(to), Optional.empty())).as(ben.said).isTrue();
    shop.converge();
  }

  @Test
  void a_failed_release_s_values_are_pending_and_named_until_somebody_asks_for_them() {
    assertThat(anna.edit(".env", "live-1", "live-2\nNEW=1").with("key.txt", "key-2").deploy())
        .isTrue();
    failAndGoBack(anna);

    job.release();
    assertThat(env("web")).containsExactly("DEBUG=false", "PAY=live-1");
    assertThat(secret()).isEqualTo("key-1");
    assertThat(job.said).contains("not in force: NEW, PAY, key.txt");

    assertThat(ben.order(Assignment.Verb.ACCEPT, "PAY")).as(ben.said).isTrue();
    assertThat(ben.order(Assignment.Verb.DISCARD, "NEW")).isTrue();
    assertThat(ben.said).contains("forgets the pending value of NEW");
    assertThat(env("web")).containsExactly("DEBUG=false", "PAY=live-2");
    anna.release();
    assertThat(secret()).isEqualTo("key-2");
    assertThat(shop.stack().values().pending()).isEmpty();
  }

  @Test
  void after_two_failed_releases_the_last_good_values_return() {
    assertThat(anna.edit(".env", "live-1", "live-2").deploy()).isTrue();
    assertThat(anna.edit(".env", "live-2", "live-3").deploy()).isTrue();
    rollBack(1);

    job.release();
    assertThat(env("web")).contains("PAY=live-1");
    anna.edit(".env", "live-3", "live-4").release();
    assertThat(env("web")).contains("PAY=live-4");
  }

  @Test
  void another_rollback_keeps_the_new_secret_and_the_profile_but_not_the_tag() {
    assertThat(
            ben.set(
                Assignment.set("key.txt", "key-2"),
                Assignment.set("PAY", "live-2"),
                Assignment.set("COMPOSE_PROFILES", "backup")))
        .isTrue();
    shop.converge();
    job.shell.put("TAG", "2");
    job.edit("compose.yaml", "worker:1", "worker:2").release();

    rollBack(1);

    assertThat(List.of(image("web"), image("worker"), image("backup"), secret()))
        .containsExactly("web:1", "worker:1", "backup:1", "key-2");
    assertThat(env("web")).containsExactly("DEBUG=false", "PAY=live-2");
    StackContent restored = shop.stack().content();
    ben.release();
    assertThat(shop.stack().content()).isEqualTo(restored);
  }

  @Test
  void a_release_that_also_changed_code_keeps_its_values() {
    anna.edit(".env", "live-1", "live-2").edit("compose.yaml", "worker:1", "worker:2").release();

    rollBack(1);

    assertThat(image("worker")).isEqualTo("worker:1");
    assertThat(env("web")).contains("PAY=live-2");
  }

  @Test
  void a_revision_that_changed_only_values_is_undone_with_them() {
    assertThat(ben.set(Assignment.set("PAY", "live-2"), Assignment.set("key.txt", "key-2")))
        .isTrue();
    shop.converge();

    rollBack(1);
    job.release();

    assertThat(env("web")).contains("PAY=live-1");
    assertThat(secret()).isEqualTo("key-1");
    assertThat(ben.planned.orElseThrow().changes())
        .extracting(ValuePlan.Change::name)
        .containsExactly("PAY", "key.txt");
  }

  @Test
  void old_code_gets_a_variable_that_was_deleted_with_its_use() {
    anna.edit(".env", "DEBUG=false", "")
        .edit("compose.yaml", "DEBUG: \"${DEBUG:-true}\", ", "")
        .release();

    rollBack(1);

    assertThat(env("worker")).contains("DEBUG=false");
  }
}
