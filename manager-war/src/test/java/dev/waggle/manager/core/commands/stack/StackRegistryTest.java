package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.DeployRequest;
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
                .specOf(shop.world.running("shop_web").get(0))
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
      assertThat(deployWith("new", yaml).answer().notes())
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
}
