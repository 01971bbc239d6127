package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.model.object.Secret;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.values.DecodedText;
import dev.waggle.model.values.ValueSheet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the rollback of a failed deploy undoes, and when it stops. */
class AutomaticRollbackTest {
  private static final String PAIR =
      """
      services:
        web: {image: 'web:${WEB}'}
        api: {image: 'api:${API}', secrets: [key]}
      secrets:
        key: {file: key.txt}
      """;
  private static final String DATA =
      """
      services:
        db: {image: 'db:1', volumes: ['db:/data'], environment: {A: a}}
        web: {image: 'web:1', volumes: ['files:/files']}
        worker: {image: 'worker:1', volumes: ['files:/files']}
      volumes: {db: {}, files: {}}
      """;
  private static final String CAREFUL = "{\"From\":2,\"UnlessConverted\":true}";

  private final Shop shop = new Shop();

  private void only(String other, String env) {
    shop.files.put(".env", env);
    shop.files.put(
        StackSource.ONLY_FILE,
        "services: {%s: {profiles: ['%s']}}".formatted(other, StackSource.LEFT_OUT));
    shop.deploy(shop.request(PAIR).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE)));
  }

  /** Revision 2 is that of web, and 3 that of api. */
  private void overlap() {
    shop.files.put(".env", "WEB=1\nAPI=1");
    shop.rollOut(PAIR);
    only("api", "WEB=2\nAPI=1");
    shop.world.pass(2);
    shop.files.put("key.txt", "second-key");
    only("web", "WEB=2\nAPI=2");
  }

  private Optional<Rollout> verdict(long revision) {
    return new Overlap(shop.stack())
        .asOf(revision)
        .map(view -> StackReport.status(view).verdictOrState());
  }

  private List<String> state() {
    ValueSheet values = new ValueSheet(shop.stack().values());
    return List.of(
        shop.image("shop_web"),
        shop.image("shop_api"),
        DecodedText.of(values.file(".env").orElseThrow()).text().strip());
  }

  @Test
  void each_of_two_pipelines_converges_by_itself() {
    overlap();
    assertThat(verdict(2)).contains(Rollout.PROGRESSING);
    shop.converge();
    assertThat(verdict(2)).contains(Rollout.CONVERGED);
    only("api", "WEB=3\nAPI=2");
    assertThat(verdict(2)).isEmpty();
    assertThatThrownBy(() -> shop.rollBack(CAREFUL)).hasMessageContaining("no longer the newest");
  }

  @Test
  void the_earlier_pipeline_goes_back_alone() {
    overlap();
    Secret key = shop.key();
    shop.crash("shop_web");
    shop.crash("shop_web");
    shop.crash("shop_web");
    assertThat(verdict(2)).contains(Rollout.FAILED);
    shop.rollBack(CAREFUL);
    shop.converge();
    assertThat(state()).containsExactly("web:1", "api:2", "WEB=1\nAPI=2");
    assertThat(shop.key().id()).isEqualTo(key.id());
    assertThat(verdict(3)).contains(Rollout.CONVERGED);
  }

  @Test
  void the_later_pipeline_goes_back_alone() {
    overlap();
    shop.rollBack("{\"From\":3}");
    shop.converge();
    assertThat(state()).containsExactly("web:2", "api:1", "WEB=2\nAPI=1");
    assertThat(verdict(2)).contains(Rollout.CONVERGED);
  }

  private void release(String file, int seconds) {
    shop.deploy(DATA);
    shop.disks.settle(shop.world);
    shop.converge();
    shop.deploy(file);
    shop.world.pass(seconds);
  }

  @Test
  void a_new_image_that_has_started_on_its_own_data_goes_back_only_on_request() {
    release(DATA.replace("db:1", "db:2"), 3);
    shop.crash("shop_db");
    assertThatThrownBy(() -> shop.rollBack(CAREFUL))
        .hasMessageContainingAll("shop_db on shop_db", "waggle stack rollback shop 1");
    shop.rollBack("{\"From\":2}");
    assertThat(shop.image("shop_db")).isEqualTo("db:1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          db:1 | db:2 | 0
          A: a | A: b | 3
          web:1 | web:2 | 3
          'db:1' | 'db:2', deploy: {update_config: {failure_action: rollback}} | 3
          """)
  void any_other_release_goes_back(String old, String next, int seconds) {
    release(DATA.replace(old, next), seconds);
    assertThat(shop.rollBack(CAREFUL).target()).contains(1L);
  }

  @Test
  void the_status_names_the_first_failure_of_a_job() {
    shop.deploy(Shop.WITH_JOB);
    shop.world.pass(3);
    String first = shop.world.running("shop_migrate").getFirst().key();
    for (int attempt = 0; attempt < Rollout.ATTEMPTS; attempt++) {
      shop.crash("shop_migrate");
    }
    StackStatus.Part job = shop.status().services().getFirst();
    assertThat(job.firstFailedTask()).contains(first).isNotEqualTo(job.failedTask());
  }

  @ParameterizedTest
  @CsvSource({"/var/www/html, true", "/app/uploads, false", "/app/media, false"})
  void services_of_one_image_are_one_writer_except_of_uploads(String target, boolean stops) {
    String file = DATA.replace("worker:1", "web:1").replace(":/files", ":" + target);
    shop.deploy(file);
    shop.disks.settle(shop.world);
    shop.converge();
    shop.deploy(file.replace("web:1", "web:2"));
    shop.world.pass(3);
    if (stops) {
      assertThatThrownBy(() -> shop.rollBack(CAREFUL))
          .hasMessageContaining("shop_web on shop_files");
    } else {
      assertThat(shop.rollBack(CAREFUL).target()).contains(1L);
    }
  }

  @Test
  void a_database_may_have_converted_the_volume_of_its_image() {
    shop.rollOut("services: {db: {image: 'mysql:8'}}");
    shop.deploy("services: {db: {image: 'mysql:9'}}");
    shop.world.pass(3);
    Disks.report(shop.world, "shop_db", _ -> "shop_db.1.mysql-0a1b2c3d4e5f");
    assertThatThrownBy(() -> shop.rollBack(CAREFUL)).hasMessageContaining("shop_db on shop_db.1.");
  }
}
