package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValueKey;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What leaves the swarm, and what a deploy of it changes. */
class PullAndExportTest extends Team {

  private void assertNothingToDeploy(Laptop laptop) {
    long revision = shop.stack().newestNumber();
    laptop.release();
    assertThat(laptop.planned.orElseThrow().changes()).isEmpty();
    assertThat(laptop.said).doesNotContain("old copy");
    assertThat(shop.stack().newestNumber()).isEqualTo(revision);
  }

  @Test
  void a_new_laptop_gets_what_is_in_force() {
    job.shell.putAll(Map.of("TAG", "7", "DEBUG", "it's $5"));
    job.release();
    pull(ben);
    assertThat(ben.files)
        .containsEntry(".env", "# production\nPAY=live-1\nDEBUG=\"it's $$5\"\nTAG=7\n")
        .containsEntry("key.txt", "key-1");
    assertThat(pulled.get(".env").byKey())
        .extracting(ValueKey::name)
        .containsExactly("DEBUG", "TAG");
    assertNothingToDeploy(ben);
  }

  @Test
  void unsent_edits_stay_and_are_deployed() {
    assertThat(ben.set(Assignment.set("PAY", "live-2"))).isTrue();
    shop.converge();
    anna.edit(".env", "DEBUG=false\n", "NEW=1\n");
    pull(anna);
    assertThat(anna.files).containsEntry(".env", "# production\nPAY=live-2\nNEW=1\n");
    assertThat(pulled.get(".env").losesData()).isFalse();
    anna.release();
    assertThat(env("web")).containsExactlyInAnyOrder("PAY=live-2", "NEW=1");
  }

  @Test
  void a_pull_ends_a_conflict() {
    assertThat(ben.set(Assignment.set("PAY", "live-2"), Assignment.set("key.txt", "key-2")))
        .isTrue();
    shop.converge();
    assertThat(anna.edit(".env", "live-1", "mine").deploy()).isFalse();
    pull(anna);
    assertThat(pulled.get(".env").losesData()).isTrue();
    assertThat(pulled.get("key.txt").losesData()).isFalse();
    assertNothingToDeploy(anna);
  }

  @Test
  void without_a_record_the_stack_wins() {
    pull(ben.with(".env", "DEBUG=true\n# mine\nLOCAL=1\n"));
    assertThat(ben.files).containsEntry(".env", "DEBUG=false\n# mine\nPAY=live-1\n");
    assertThat(pulled.get(".env").losesData()).isTrue();
    assertNothingToDeploy(ben);
  }

  @Test
  void a_pending_value_is_saved_and_its_mend_stays() {
    assertThat(anna.edit(".env", "live-1", "bad").deploy()).isTrue();
    failAndGoBack(anna);
    copyToBen();
    ben.record = anna.record;
    pull(ben);
    assertThat(ben.files.get(".env")).contains("PAY=live-1");
    assertThat(pulled.get(".env").losesData()).isTrue();
    pull(anna.edit(".env", "bad", "good"));
    anna.release();
    assertThat(env("web")).contains("PAY=good");
  }

  @Test
  void an_export_has_names_for_values_and_deploys_without_a_change() {
    anna.with(
            "compose.yaml",
            """
            services:
              web:
                image: web1:${N}
                env_file: [z.env, a.env]
                command: serve --password ${PW} --workers 1
                environment: [ONE=1, "DSN=db://u:${PW}@db/1", "MANY=${N}", FLAG, OTHER=true]
                labels: {auth: "u:${PW}"}
                deploy: {replicas: "${N}", update_config: {parallelism: 1}}
              worker: {image: 'worker:1', env_file: .env}
            """)
        .with(".env", "N=1\nPW='p$w'\nFLAG=true\nURL=x/${PW}\nTAG=old\n")
        .with("z.env", "TOKEN=t-0\nZ=zz\n")
        .with("a.env", "TOKEN=t-1\n")
        .release();
    anna.shell.put("N", "2");
    anna.release();

    String yaml = StackFiles.export(shop.stack(), false);
    assertThat(yaml)
        .contains("\"web1:${N}\"", "ONE=1\n", "\"DSN=db://u:${PW}@db/1\"", "\"MANY=${N}\"")
        .contains("\"FLAG=${FLAG}\"", "OTHER=true\n", "\"URL=${URL}\"", "replicas: \"${N}\"")
        .contains("parallelism: 1\n", "- z.env\n      - a.env")
        .doesNotContain("p$$w", "t-1", "zz", "N=1");
    assertThat(StackFiles.export(shop.world.state(), shop.world.stored("shop_web"), false))
        .contains("u:${PW}")
        .doesNotContain("p$$w", "t-1");
    assertThat(StackFiles.export(shop.stack(), true)).contains("p$$w", "t-1").doesNotContain("${");
    assertNothingToDeploy(ben.with("compose.yaml", yaml));
  }
}
