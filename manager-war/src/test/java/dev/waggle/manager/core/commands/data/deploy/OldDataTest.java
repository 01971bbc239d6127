package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.stack.SiteVerdict;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a person puts a stack back on data that it has left for other data. */
class OldDataTest extends MovedProject {
  private static final String WEB = "web: {image: 'web:1', depends_on: [db]}";
  private static final String PROXY = "db: {image: proxy, depends_on: [pg]}";
  private static final String PG = "pg: {image: pg, volumes: ['pg:/db']}";
  private static final String WIKI = "wiki: {image: wiki, volumes: ['media:/m']}";
  private static final String DB18 = "db18: {image: 'db:18', volumes: ['pg:/db']}";
  private static final String UPGRADED = "db: {image: 'db:18', volumes: ['pg:/db']}";
  private static final String WEB18 =
      "web: {image: 'web:1', environment: {PGHOST: db18}, depends_on: [db18]}";
  private static final String SINGLE = file(DB, WEB);
  private static final String MOVED = file(PROXY, PG, WEB);

  private static String file(String... services) {
    return "services: {%s}\nvolumes: {data: {}, pg: {}, media: {}, cache: {labels: {dev.waggle.volumes: per-node}}, nfs: {driver_opts: {type: nfs, o: addr=nas, device: ':/x'}}}"
        .formatted(String.join(", ", services));
  }

  private void release(DeployRequest request) {
    shop.deploy(request);
    settle();
  }

  private void settle() {
    disks.settle(world);
    world.pass(40);
    assertThat(shop.stack().newest().orElseThrow().hasConverged()).as("%s", shop.status()).isTrue();
  }

  private void release(String... files) {
    for (String file : files) {
      release(shop.request(file));
    }
  }

  private DeployRequest pruning(String file) {
    return shop.request(file).withPrune(true);
  }

  private DeployRequest consenting(String file, String data) {
    return shop.request(file).withUseData(Optional.of(List.of(data)));
  }

  /** As {@code --only}, which names the others. */
  private DeployRequest without(String file, String... services) {
    Map<String, String> off = new HashMap<>();
    for (String service : services) {
      off.put(service, "%s: {profiles: ['%s']}".formatted(service, StackSource.LEFT_OUT));
    }
    shop.files.put(StackSource.ONLY_FILE, "services: {" + String.join(", ", off.values()) + "}");
    return shop.request(file).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE));
  }

  private void assertRefused(DeployRequest request, String data) {
    ClusterState before = world.state();
    assertThatThrownBy(() -> shop.deploy(request)).hasMessageEndingWith("add --use-data " + data);
    assertThat(world.state()).isSameAs(before);
  }

  private void assertRefused(String file, String data) {
    assertRefused(shop.request(file), data);
  }

  /** Drops from the revisions what 0.5 did not store. */
  private void forget() {
    world.change(draft ->
        shop.stack()
            .revisions()
            .forEach(one ->
                draft.put(
                    one.withMemory(
                        one.memory()
                            .map(memory ->
                                memory
                                    .withDataHistory(Optional.empty())
                                    .withDropped(Optional.empty()))))));
    world.upgrade();
  }

  @Test
  void neither_the_old_file_nor_a_rollback_returns_to_the_single_database() {
    release(SINGLE);
    release(without(MOVED, "web"));
    release(MOVED);

    StackPlan plan = shop.plan(SINGLE);
    assertThat(plan.useData()).containsExactly("shop_data");
    assertThat(plan.notes().toString()).contains("has left volume shop_data for other data");
    assertThatThrownBy(() -> shop.deploy(SINGLE)).hasMessageContaining(".env may lack a line");
    assertRefused(shop.request(SINGLE).withCheck(Optional.of(plan.check())), "shop_data");
    assertRefused(consenting(SINGLE, "shop_pg"), "shop_data");
    assertRefused(without(SINGLE, "web"), "shop_data");
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":1}"))
        .hasMessageContainingAll("stack history shop", "--use-data shop_data");
    assertThat(shop.rollBack("{\"Revision\":1,\"UseData\":[\"shop_data\"]}").target()).contains(1L);
  }

  @Test
  void going_back_makes_the_other_data_old_although_its_service_still_runs() {
    shop.noPrune = true;
    release(SINGLE, MOVED);
    DeployRequest back =
        consenting(SINGLE, "shop_data").withCheck(Optional.of(shop.plan(SINGLE).check()));
    long revision = shop.deploy(back).revision();
    assertThat(shop.deploy(back).revision()).isEqualTo(revision);
    assertThat(shop.deploy(SINGLE).changes()).as("before it is good").isEmpty();
    settle();

    assertRefused(MOVED, "shop_pg");
    release(without(MOVED, "db", "web"));
    release(without(file(PROXY, PG, WEB, WIKI), "db", "pg", "web"));
    assertRefused(MOVED, "shop_pg");
  }

  @ParameterizedTest
  @ValueSource(strings = {PROXY, "db: {image: proxy}"})
  void a_move_in_several_steps_counts(String proxy) {
    release(SINGLE, file(DB, PG, WEB), file(proxy, PG, WEB));
    assertRefused(SINGLE, "shop_data");
  }

  @Test
  void so_does_one_whose_new_data_comes_last() {
    release(SINGLE, file("db: {image: proxy}", WEB), MOVED);
    assertRefused(file(DB, PG, WEB), "shop_data");
  }

  @ParameterizedTest
  @CsvSource({"data,pg,shop_data", "/srv/db17,/srv/db18,/srv/db17", "nfs,data,nas:/x"})
  void another_source_counts(String first, String second, String name) {
    disks.fill("/srv/db17", "n1");
    disks.fill("/srv/db18", "n1");
    release(SINGLE.replace("'data:", "'" + first + ":"));
    release(consenting(SINGLE.replace("'data:", "'" + second + ":"), name));
    assertRefused(SINGLE.replace("'data:", "'" + first + ":"), name);
  }

  @Test
  void a_failed_move_is_rolled_back_without_consent() {
    release(SINGLE);
    shop.deploy(MOVED);
    assertThat(shop.plan(SINGLE).useData()).isEmpty();
    settle();
    assertRefused(SINGLE, "shop_data");
    world.submit(new SiteVerdict("shop", 2, Rollout.FAILED));
    assertThat(shop.rollBack().useData()).isEmpty();
    settle();
    release(MOVED);
  }

  /** The worker's new release never runs, so the revision never turns good. */
  private void deployBesideBrokenWorker(String... services) {
    String worker =
        "worker: {image: 'worker:2', depends_on: [db], deploy: {update_config: {monitor: 2m}}}";
    release(file(DB, WEB, "worker: {image: 'worker:1', depends_on: [db]}"));
    shop.deploy(file(String.join(", ", services), worker));
    disks.settle(world);
    for (int crashes = 0; crashes < 6; crashes++) {
      shop.crash("shop_worker");
    }
    world.hang(task -> task.serviceId().equals(Optional.of(world.stored("shop_worker").id())));
    assertThat(shop.status().verdictOrState()).isEqualTo(Rollout.FAILED);
  }

  @ParameterizedTest
  @ValueSource(strings = {UPGRADED, PROXY + ", " + PG})
  void a_move_that_lasts_counts_although_another_service_fails_its_revision(String moved) {
    deployBesideBrokenWorker(moved, WEB);
    world.pass(120);
    assertThat(shop.plan(SINGLE).useData()).isEmpty();

    world.pass(600);
    assertThat(shop.history()).startsWith("2 deploy failed");
    assertThatThrownBy(shop::rollBack).hasMessageEndingWith("--use-data shop_data");

    // Neither a fix that fails, nor its automatic rollback, nor a removal forgets it.
    shop.deploy(file(moved, WEB, "worker: {image: 'worker:3', depends_on: [db]}"));
    assertThatThrownBy(() -> shop.rollBack("{\"From\":3}")).hasMessageEndingWith(" shop_data");
    remove();
    assertRefused(SINGLE, "shop_data");
  }

  @Test
  void a_move_that_lasts_counts_although_a_site_fails_its_revision() {
    release(SINGLE, MOVED);
    world.submit(new SiteVerdict("shop", 2, Rollout.FAILED));
    world.pass(600);

    assertThatThrownBy(shop::rollBack).hasMessageEndingWith("--use-data shop_data");
  }

  @Test
  void a_database_that_never_ran_on_its_new_volume_goes_back_at_any_time() {
    release(SINGLE);
    world.hang(task -> task.serviceId().equals(Optional.of(world.stored("shop_db").id())));
    shop.deploy(file(UPGRADED, WEB, WIKI));
    disks.settle(world);
    world.pass(3_600);

    assertThat(shop.rollBack().useData()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"media:/tmp/thumbs,pg:/uploads,false", "media:/files,pg:/files/new,true"})
  void a_mount_of_an_application_is_replaced_only_at_its_target(
      String dropped, String added, boolean needsConsent) {
    String web = "web: {image: web, depends_on: [db], volumes: ['%s']}";
    release(file(DB, web.formatted(dropped)), file(DB, web.formatted(added)));

    assertThat(shop.plan(file(DB, web.formatted(dropped))).useData()).hasSize(needsConsent ? 1 : 0);
  }

  @Test
  void a_mount_of_an_application_does_not_replace_that_of_another_service() {
    String web = "web: {image: web, depends_on: [db, redis], volumes: [%s]}";
    release(
        file(DB, web.formatted(""), "redis: {image: redis, volumes: ['media:/data']}"),
        file(DB, web.formatted("'pg:/uploads'"), "redis: {image: redis}"));

    assertThat(shop.rollBack().useData()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db: {image: db, volumes: ['data:/db']}",
        "db: {image: db, volumes: ['data:/db']}, " + WEB,
        "db: {image: db, depends_on: [wiki], volumes: ['data:/db']}, " + WIKI + ", " + WEB
      })
  void a_database_that_changes_both_volume_and_target_counts(String services) {
    release(file(services), file(services.replace("data:/db", "pg:/other")));
    assertRefused(file(services), "shop_data");
  }

  @Test
  void so_does_an_application_that_leaves_its_own_files_for_a_database() {
    String first = file(WIKI, "web: {image: web, depends_on: [wiki], volumes: ['data:/sqlite']}");
    release(first, file(WIKI, PG, "web: {image: web, depends_on: [wiki, pg]}"));
    assertRefused(first, "shop_data");
  }

  @Test
  void an_automatic_rollback_undoes_only_its_own_revision() {
    release(SINGLE, MOVED);
    assertThat(shop.rollBack("{\"From\":2}").target()).contains(1L);
    settle();
    release(consenting(MOVED, "shop_pg"));
    release(MOVED.replace("web:1", "web:2"));
    assertThatThrownBy(() -> shop.rollBack("{\"From\":5,\"Revision\":1}"))
        .hasMessageEndingWith(" shop_data");
  }

  @Test
  void a_move_of_an_older_version_outlasts_its_revisions_and_the_stack() {
    release(SINGLE, MOVED);
    release(without(file(PROXY, PG, WEB, WIKI), "db", "pg", "web"));
    forget();
    assertRefused(SINGLE, "shop_data");
    for (int release = 3; release < 15; release++) {
      release(MOVED.replace("web:1", "web:" + release));
    }
    assertRefused(SINGLE, "shop_data");
    remove();
    assertRefused(SINGLE, "shop_data");
    release(MOVED);
    assertRefused(SINGLE, "shop_data");
  }

  @Test
  void what_only_left_out_under_an_older_version_is_still_in_use() {
    release(file(DB, WIKI));
    release(pruning(file(PG, WIKI)));
    release(without(file(PG, WIKI.replace("image: wiki", "image: other")), "pg"));
    forget();
    assertRefused(file(DB, WIKI), "shop_data");
  }

  @Test
  void a_removed_volume_needs_consent_until_the_stack_and_its_newer_data_are_gone() {
    release(SINGLE, MOVED);
    delete("shop_data");
    assertRefused(SINGLE, "shop_data");
    remove();
    assertRefused(SINGLE, "shop_data");
    delete("shop_pg");
    release(SINGLE);
  }

  private void delete(String volume) {
    for (String node : List.of("n1", "n2", "n3")) {
      disks.of(node).remove(volume);
      world.change(draft -> draft.put(NodePins.without(world.node(node), volume)));
    }
  }

  @Test
  void a_service_that_was_only_removed_returns() {
    release(file(DB, WEB, WIKI));
    release(pruning(file(DB, WEB, PG)));
    assertThat(shop.deploy(file(DB, WEB, PG, WIKI)).changes()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"media:/c,''", "cache:/c,'''media:/c'''", "media:/c:ro,'''pg:/c:ro'''"})
  void a_cache_or_read_only_data_returns(String mount, String other) {
    String web = "web: {image: web, depends_on: [db], volumes: [%s]}";
    release(file(DB, web.formatted("'" + mount + "'")), file(DB, web.formatted(other)));
    assertThat(shop.rollBack().useData()).isEmpty();
  }

  @Test
  void a_volume_follows_its_renamed_service_there_and_back() {
    release(file(DB));
    release(pruning(file(DB.replace("db: {", "postgres: {"))));
    assertThat(shop.rollBack().useData()).isEmpty();
  }

  @Test
  void profiles_take_turns() {
    String file =
        file(DB.replace("]}", "], profiles: [a]}"), WIKI.replace("]}", "], profiles: [b]}"));
    for (String profile : List.of("a", "b", "a", "b")) {
      release(shop.request(file).withProfiles(List.of(profile)));
    }
  }

  @Test
  void an_outdated_file_does_not_return_to_the_database_that_stays_beside_the_new_one() {
    release(SINGLE, file(DB, DB18, WEB), file(DB, DB18, WEB18));

    assertThat(shop.plan(SINGLE).useData()).containsExactly("shop_data");
  }

  @Test
  void a_rollback_does_not_return_to_the_volume_that_a_second_service_keeps_for_the_dump() {
    release(SINGLE, file(UPGRADED, DB.replace("db: {", "old: {"), WEB));

    assertThatThrownBy(shop::rollBack).hasMessageContaining("--use-data shop_data");
  }

  @Test
  void a_rollback_does_not_return_to_the_volume_that_stays_mounted_for_pg_upgrade() {
    release(SINGLE, file(UPGRADED.replace("['", "['data:/old', '"), WEB));

    assertThatThrownBy(shop::rollBack).hasMessageContaining("--use-data shop_data");
  }

  @Test
  void two_files_of_one_stack_stay_deployable_with_an_empty_plan() {
    shop.noPrune = true;
    release(SINGLE, file(WIKI));
    forget();

    assertThat(shop.plan(SINGLE).changes()).isEmpty();
    assertThat(shop.plan(SINGLE).useData()).isEmpty();
  }

  @Test
  void branches_with_a_service_of_their_own_take_turns_on_staging() {
    String search = file(DB, WEB, "search: {image: search, volumes: ['pg:/index']}");
    release(search, file(DB, WEB, WIKI));

    assertThat(shop.plan(search).useData()).isEmpty();
  }

  @Test
  void profiles_take_turns_with_down_between_them() {
    String file =
        file(DB.replace("]}", "], profiles: [a]}"), WIKI.replace("]}", "], profiles: [b]}"));
    for (String profile : List.of("a", "b")) {
      release(shop.request(file).withProfiles(List.of(profile)));
      remove();
    }

    release(shop.request(file).withProfiles(List.of("a")));
  }

  @Test
  void a_move_that_is_given_up_before_the_application_has_moved_needs_no_consent() {
    shop.noPrune = true;
    release(SINGLE);
    release(without(file(DB18, WEB18), "web"));

    assertThat(shop.plan(SINGLE).changes()).isEmpty();
    assertThat(shop.plan(SINGLE).useData()).isEmpty();
    release(SINGLE.replace("web:1", "web:2"));
  }

  @ParameterizedTest
  @CsvSource({"db:18,/other", "fork,/db", "fork,/db/18"})
  void a_move_without_depends_on_shows_by_the_image_or_the_target(String image, String target) {
    shop.noPrune = true;
    String first = file(DB, "web: {image: web, environment: {HOST: db}}");
    release(
        first,
        file(
            "pg: {image: '%s', volumes: ['pg:%s']}".formatted(image, target),
            "web: {image: web, environment: {HOST: pg}}"));
    assertRefused(first, "shop_data");

    release(without(first, "web"));
    assertRefused(first, "shop_data");
    release(consenting(first, "shop_data"));
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":2}")).hasMessageEndingWith(" shop_pg");
  }

  @Test
  void an_upgrade_that_is_prepared_at_another_target_needs_no_consent() {
    release(
        SINGLE,
        SINGLE.replace("'data:/db'", "'data:/db', 'pg:/new'"),
        SINGLE.replace("'data:/db'", "'data:/old', 'pg:/db'"),
        SINGLE.replace("'data:/db'", "'pg:/db'"));
    assertRefused(SINGLE, "shop_data");
  }
}
