package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.validation.ImageReference;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackRegistryTest {
  private static final String WEB = "r.test/web:latest";
  private static final String FILE = "services: {web: {image: r.test/web}, db: {image: 'db:1'}}";

  private final Shop shop = new Shop();

  StackRegistryTest() {
    shop.registry.push(WEB, 'a');
    shop.registry.push("db:1", 'd');
  }

  private StackCommand.Done deployWith(String login, String yaml) {
    return shop.deploy(shop.request(yaml).withRegistryAuth(Optional.of(Map.of("r.test", login))));
  }

  private Optional<String> loginOf(String service) {
    return shop.world.stored(service).bookkeeping().registryAuth();
  }

  @Test
  void a_refusal_does_not_pass_for_an_unchanged_tag() {
    shop.rollOut(FILE);
    shop.registry.errors.put("", RegistryError.DENIED);
    assertThatThrownBy(() -> shop.plan(FILE))
        .hasMessageContainingAll(
            WEB, "db:1", "its words", "--with-registry-auth", "deploys no new image")
        .hasMessageNotContaining("what the nodes have");
  }

  @ParameterizedTest
  @CsvSource({
    "DENIED, app, built, true",
    "DENIED, r.test/app, built, true",
    "DENIED, me/app, pulled, false",
    "DENIED, app, missing, false",
    "DENIED, app, unknown, true",
    "DENIED, r.test/app, unknown, false",
    "DENIED, app, silent, true",
    "DENIED, r.test/app, silent, false",
    "NOT_FOUND, app:2, missing, false",
    "NOT_FOUND, app:mine, pulled, true",
    "NOT_FOUND, app, pulled, false",
    "UNAVAILABLE, app, missing, true"
  })
  void only_a_local_image_outweighs_a_refusal(
      RegistryError error, String name, String copy, boolean passes) {
    String image = ImageReference.familiar(name);
    shop.registry.errors.put("", error);
    if (copy.matches("built|pulled")) {
      shop.disks.imagesFromRegistry.put(image, copy.equals("pulled"));
    }
    if (copy.matches("missing|silent")) {
      shop.disks.missingImages.add(image);
    }
    if (copy.equals("silent")) {
      shop.disks.silent.add("n1");
    }
    String yaml = "services: {web: {image: '" + name + "'}}";
    if (passes) {
      assertThat(shop.plan(yaml).notes()).anyMatch(note -> note.format().contains("its words"));
    } else {
      assertThatThrownBy(() -> shop.plan(yaml))
          .hasMessageStartingWith("the registry refused " + image + ": its words");
    }
  }

  @Test
  void an_expired_login_does_not_hide_a_public_image() {
    shop.registry.errors.put("expired", RegistryError.DENIED);
    deployWith("expired", FILE);
    assertThat(shop.image("shop_web")).contains("@sha256:");
  }

  @Test
  void a_login_is_stored_only_with_the_services_of_its_registry() {
    StackPlan plan = deployWith("hush", FILE).plan().orElseThrow();
    assertThat(shop.registry.asked)
        .containsEntry(WEB, Optional.of("hush"))
        .containsEntry("db:1", Optional.empty());
    assertThat(loginOf("shop_web")).contains("hush");
    assertThat(loginOf("shop_db")).isEmpty();
    assertThat(plan.registries()).containsExactly("docker.io", "r.test");
    assertThat(EngineJson.log().toJson(List.of(plan, shop.stack().revisions())))
        .doesNotContain("hush");
    assertThatThrownBy(() -> deployWith("me:hush", FILE))
        .hasMessageStartingWith("invalid RegistryAuth")
        .hasMessageNotContaining("hush");
  }

  @Test
  void a_new_login_restarts_nothing_and_serves_the_next_task() {
    deployWith("old", FILE);
    shop.converge();
    List<Task> tasks = shop.world.running("shop_web");
    assertThat(deployWith("new", FILE).changed()).isFalse();
    shop.converge();
    assertThat(shop.world.running("shop_web")).isEqualTo(tasks);
    assertThat(shop.world.stored("shop_web").previousSpec()).isEmpty();
    assertThat(shop.history()).hasSize(1);

    shop.crash("shop_web");
    shop.converge();
    assertThat(
            shop.world
                .state()
                .specOf(shop.world.running("shop_web").getFirst())
                .orElseThrow()
                .registryAuth())
        .contains("new");
  }

  @Test
  void a_rollback_takes_a_login() {
    deployWith("old", FILE);
    shop.converge();
    shop.registry.push(WEB, 'b');
    shop.rollOut(FILE);
    shop.rollBack("{\"RegistryAuth\":{\"r.test\":\"new\"}}");
    assertThat(loginOf("shop_web")).contains("new");
  }

  private static String loginAt(String server) {
    String json = "{\"password\":\"p\",\"serveraddress\":\"" + server + "\"}";
    return Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "r.test, s.test, false",
    "r.test, r.test:5000, false",
    "https://index.docker.io/v1/, s.test, false",
    "https://index.docker.io/v1/, r.test, true",
    "registry-1.docker.io:443, docker.io, true",
    "r.test, r.test:443, true",
    "HTTPS://S.test:443/v2/, s.test, true",
    "https:\\/\\/s.test\\/, s.test, true",
    "'', s.test, true"
  })
  void a_login_does_not_follow_the_image_to_another_registry(
      String server, String host, boolean stays) {
    deployWith(loginAt(server), FILE);
    shop.setImage("shop_web", host + "/web:2");
    assertThat(loginOf("shop_web").isPresent()).isEqualTo(stays);
  }

  @Test
  void a_lookup_omits_a_stored_login_of_another_registry() {
    deployWith(loginAt("s.test"), FILE);
    shop.plan(FILE);
    assertThat(shop.registry.asked).containsEntry(WEB, Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"1.4.2, true", "latest, false", "stable, false"})
  void a_deleted_fixed_tag_keeps_its_digest_and_its_login(String tag, boolean passes) {
    String pinned = shop.registry.push("r.test/web:" + tag, 'b');
    String yaml = FILE.replace("r.test/web", "'r.test/web:" + tag + "'");
    deployWith("old", yaml);
    shop.converge();
    shop.registry.errors.put("new", RegistryError.NOT_FOUND);
    if (passes) {
      assertThat(deployWith("new", yaml).answer(Optional.empty()).notes())
          .anyMatch(note -> note.text().contains("The digest that runs is kept"));
    } else {
      assertThatThrownBy(() -> deployWith("new", yaml)).hasMessageContaining("registry refused");
    }
    assertThat(shop.image("shop_web")).isEqualTo(pinned);
    assertThat(loginOf("shop_web")).contains("old");
  }

  @Test
  void an_unchecked_login_does_not_replace_that_of_an_unchanged_service() {
    deployWith("old", FILE);
    shop.converge();
    shop.deploy(
        shop.request(FILE.replace("db:1", "db:2"))
            .withResolveImage(Optional.of(DeployRequest.ResolveImage.NEVER))
            .withRegistryAuth(Optional.of(Map.of("r.test", "stale")))
            .withStrict(true));
    shop.converge();
    assertThat(shop.rollBack("{\"RegistryAuth\":{\"r.test\":\"stale\"}}").notes())
        .anyMatch(note -> note.text().contains("shop_web keeps its login"));
    assertThat(loginOf("shop_web")).contains("old");
  }

  @ParameterizedTest
  @CsvSource({"NOT_FOUND, 1", "DENIED, 1", "UNAVAILABLE, 0"})
  void a_rollback_warns_of_a_restored_image_that_the_registry_refuses(
      RegistryError error, int warnings) {
    deployWith("own", FILE);
    shop.converge();
    ImagePins.Lookup old = new ImagePins.Lookup(shop.image("shop_web"), List.of("own"));
    shop.registry.push(WEB, 'b');
    shop.rollOut(FILE);
    RestoredImages images =
        new RestoredImages(shop.stack(), shop.rollBack(), SentLogins.of(Optional.empty()));
    assertThat(images.lookups()).containsExactly(old);
    assertThat(
            images.planWithWarnings(Map.of(old, new HostEngine.Failed(error, "its words"))).notes())
        .filteredOn(note -> note.text().contains("its words"))
        .hasSize(warnings);
  }

  private static String database(String image, String policy) {
    return "{services: {db: {image: '%s', volumes: ['data:/data'], %s}}, volumes: {data: {}}}"
        .formatted(image, policy);
  }

  private static final String PLAIN = database("db:1", "");
  private static final String KEPT = database("db:1", "pull_policy: missing");

  private StackPlan deployStrictly(String yaml) {
    return shop.deploy(shop.request(yaml).withStrict(true)).plan().orElseThrow();
  }

  private StackPlan deployResolving(String yaml, DeployRequest.ResolveImage mode) {
    return shop.deploy(shop.request(yaml).withResolveImage(Optional.of(mode))).plan().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"missing", "if_not_present"})
  void adding_the_pull_policy_keeps_the_digest_and_tells_of_the_newer_image(String policy) {
    shop.rollOut(PLAIN);
    shop.registry.push("db:1", 'e');
    StackPlan plan = deployStrictly(database("db:1", "pull_policy: " + policy));
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notes().toString())
        .contains("a newer image of db:1 exists", "--resolve-image always");
  }

  @Test
  void the_option_takes_the_newer_image_and_a_rollback_from_it_lasts() {
    shop.rollOut(KEPT);
    String first = shop.image("shop_db");
    assertThat(shop.plan(KEPT).notes().toString()).doesNotContain("newer image");
    String newer = shop.registry.push("db:1", 'e');
    assertThat(deployResolving(KEPT, DeployRequest.ResolveImage.ALWAYS).notes().toString())
        .doesNotContain("pull_policy");
    shop.converge();
    assertThat(shop.image("shop_db")).isEqualTo(newer);

    shop.rollBack();
    shop.converge();
    shop.rollOut(KEPT);
    assertThat(shop.image("shop_db")).isEqualTo(first).contains("@");
  }

  @ParameterizedTest
  @CsvSource({"db:1, db:2", "db:latest, db:latest", "db:latest, db"})
  void another_tag_and_latest_are_resolved_in_spite_of_the_policy(String before, String after) {
    shop.registry.push(before, 'd');
    shop.rollOut(database(before, "pull_policy: missing"));
    String newer = shop.registry.push(ImageReference.familiar(after), 'e');
    assertThat(shop.deploy(database(after, "pull_policy: missing")).notes())
        .filteredOn(note -> note.text().contains("has no effect with the tag latest"))
        .hasSize(after.equals("db:2") ? 0 : 1);
    assertThat(shop.image("shop_db")).isEqualTo(newer);
  }

  @ParameterizedTest
  @CsvSource({"NOT_FOUND", "DENIED", "UNAVAILABLE"})
  void a_kept_image_needs_no_registry(RegistryError error) {
    shop.rollOut(KEPT);
    shop.registry.errors.put("", error);
    StackPlan plan = deployStrictly(KEPT);
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notes().toString()).contains("The digest that runs is kept");
  }

  @Test
  void the_policy_does_not_restart_a_service_to_give_it_a_digest() {
    deployResolving(PLAIN, DeployRequest.ResolveImage.NEVER);
    shop.converge();
    StackPlan plan = deployStrictly(KEPT);
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notes().toString()).contains("db:1 runs without a digest");
  }

  @Test
  void a_kept_tag_that_moves_after_the_plan_passes_its_check() {
    shop.rollOut(KEPT);
    String next = KEPT.replace("{db:", "{web: {image: r.test/web}, db:");
    String check = shop.plan(next).check();
    shop.registry.push("db:1", 'e');
    assertThat(shop.deploy(shop.request(next).withCheck(Optional.of(check))).changed()).isTrue();
  }

  @Test
  void the_plan_names_the_policy_only_for_a_moved_tag_with_pinned_data() {

    String yaml = PLAIN.replace("{db:", "{web: {image: r.test/web}, db:");
    shop.deploy(yaml);
    shop.registry.push(WEB, 'b');
    shop.registry.push("db:2", 'f');
    assertThat(shop.plan(yaml.replace("db:1", "db:2")).notes().toString())
        .doesNotContain("pull_policy");

    String newer = shop.registry.push("db:1", 'e');
    assertThat(deployStrictly(yaml).notes())
        .filteredOn(note -> note.text().contains("add \"pull_policy: missing\""))
        .map(Note::key)
        .containsExactly("services.db");
    assertThat(shop.image("shop_db")).isEqualTo(newer);
  }

  @Test
  void the_console_gets_the_file_with_the_policy_although_it_changed_no_service() {
    shop.rollOut(PLAIN);
    shop.rollOut(KEPT);
    assertThat(shop.history()).hasSize(1);
    assertThat(shop.stack().newest().orElseThrow().source().orElseThrow().source().files())
        .containsEntry("compose.yaml", Shop.bytes(KEPT));
  }

  @ParameterizedTest
  @CsvSource({"missing,missing,true", "missing,always,true", "always,missing,false"})
  void a_migration_runs_the_image_of_its_application(String web, String migrate, boolean isKept) {
    String service = "%s: {image: 'r.test/app:stable', pull_policy: %s}";
    String running = shop.registry.push("r.test/app:stable", 'a');
    shop.rollOut("services: {%s}".formatted(service.formatted("web", web)));
    String newer = shop.registry.push("r.test/app:stable", 'b');

    shop.deploy(
        "services: {%s, %s}"
            .formatted(service.formatted("web", web), service.formatted("migrate", migrate)));

    assertThat(shop.image("shop_migrate"))
        .isEqualTo(shop.image("shop_web"))
        .isEqualTo(isKept ? running : newer);
  }
}
