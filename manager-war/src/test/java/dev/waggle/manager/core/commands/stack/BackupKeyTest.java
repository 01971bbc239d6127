package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the leader makes of {@code x-waggle-backup}. */
class BackupKeyTest {
  private static final String PLAIN =
      """
      volumes:
        data:
        uploads: {}
      services:
        db: {image: "postgres:18", volumes: ["data:/var/lib/postgresql"]}
        web:
          image: web:1
          volumes: ["uploads:/uploads"]
          deploy: {replicas: 2, update_config: {order: start-first}}
      """;
  private static final String KEYED =
      PLAIN
          .replace("db: {", "db: {x-waggle-backup: 1h, ")
          .replace("uploads: {", "uploads: {x-waggle-backup: 15m");
  private static final String COPIED =
      """
        backup: {extends: {file: "waggle:backup", service: postgres}}
        other: {extends: backup, environment: {POSTGRES_DB: other}}
        files: {extends: {file: "waggle:backup", service: files}, volumes: ["uploads:/data"]}
      secrets: {backup: {file: backup.env}}
      """;

  private final Checkout checkout = new Checkout();
  private final Shop shop = checkout.shop;

  private StackPlan deploy(String yaml) {
    checkout.files.put("compose.yaml", yaml);
    checkout.files.put("backup.env", "RESTIC_PASSWORD=a");
    StackPlan plan =
        shop.deploy(checkout.request("shop").withNoPrune(Optional.of(shop.noPrune)))
            .plan()
            .orElseThrow();
    shop.disks.settle(shop.world);
    return plan;
  }

  private static List<String> backups(StackPlan plan) {
    return plan.data().stream()
        .map(line ->
            line.name() + " " + line.backup().orElseThrow().replaceAll(" \\(\\d[^)]*\\)", ""))
        .toList();
  }

  private List<String> hosts(String job) {
    return BackupJob.of(shop.world.stored(job).spec()).orElseThrow().hosts();
  }

  @Test
  void the_plan_says_how_each_volume_is_saved() {
    assertThat(backups(deploy(PLAIN)))
        .containsExactly("shop_data no backup", "shop_uploads no backup");
    assertThat(backups(deploy(PLAIN + COPIED)))
        .containsExactly("shop_data saved by backup and other", "shop_uploads saved by files");
    assertThat(backups(deploy(KEYED)))
        .containsExactly("shop_data saved by backup-db", "shop_uploads saved by backup-uploads");
  }

  @Test
  void the_replicated_database_is_saved_through_its_proxy() {
    checkout.variables.put("DB_PASSWORD", "word");
    assertThat(backups(deploy("include: [waggle:postgres]\nservices: {pg: {x-waggle-backup: 1h}}")))
        .hasSize(3)
        .allMatch(line -> line.endsWith("saved by backup-pg"));
  }

  @Test
  void the_job_is_pinned_with_a_local_volume() {
    assertThat(deploy(KEYED).notes()).noneMatch(note -> note.level() == Note.Level.WARNING);
    assertThat(shop.world.stored("shop_backup-uploads").policies().pinned()).isTrue();
    assertThat(shop.world.stored("shop_web").policies().pinned()).isTrue();
  }

  @Test
  void a_volume_on_a_file_server_is_saved_and_pins_nothing() {
    StackPlan plan =
        deploy(KEYED.replace("15m", "15m, driver_opts: {type: nfs, o: addr=files, device: ':/a'}"));
    assertThat(backups(plan)).contains("shop_uploads saved by backup-uploads");
    assertThat(shop.world.stored("shop_backup-uploads").policies().pinned()).isFalse();
    assertThat(shop.world.stored("shop_web").policies().pinned()).isFalse();
  }

  @Test
  void a_job_keeps_the_names_of_those_that_saved_the_same_data() {
    deploy(PLAIN + COPIED);
    deploy(KEYED);
    for (int release = 2; release < 14; release++) {
      deploy(KEYED.replace("web:1", "web:" + release));
    }
    deploy(KEYED);

    assertThat(hosts("shop_backup-db")).containsExactly("shop_backup-db", "shop_backup");
    assertThat(hosts("shop_backup-uploads")).containsExactly("shop_backup-uploads", "shop_files");
    assertThat(deploy(KEYED).changes()).isEmpty();
  }

  @Test
  void a_job_that_still_runs_keeps_its_snapshots() {
    deploy(PLAIN + COPIED);
    shop.noPrune = true;
    deploy(KEYED);
    assertThat(hosts("shop_backup-db")).containsExactly("shop_backup-db");

    shop.noPrune = false;
    deploy(KEYED);
    assertThat(hosts("shop_backup-db")).contains("shop_backup");
  }

  @Test
  void an_unknown_key_is_refused_unless_the_stack_runs_with_it() {
    String odd = PLAIN.replace("db: {", "db: {x-waggle-backups: 1h, ");
    assertThat(refusal(odd)).contains("unknown key: the nearest is x-waggle-backup");

    // The revision has the word, as one of 0.6 may.
    deploy(PLAIN + "# x-waggle-backups");
    assertThat(refusal(odd)).isEmpty();
    assertThat(refusal(odd.replace("backups", "sights"))).contains("x-waggle-site");
  }

  private String refusal(String yaml) {
    return StackFiles.load(shop.stack(), shop.request(yaml))
        .refusal()
        .map(Object::toString)
        .orElse("");
  }
}
