package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.Checkout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SecondStackTest extends Team {
  private DeployRequest request(String environment) {
    Map<String, Payload> sent = new TreeMap<>();
    anna.files.forEach((path, text) -> sent.put(path, Shop.bytes(text)));
    return DeployRequest.of(KeptSource.NONE.source().withFiles(sent))
        .withCheckout(checkout(environment));
  }

  private Optional<Checkout> checkout(String environment) {
    return Optional.of(new Checkout(Optional.empty(), anna.committed, false, environment));
  }

  private String refusal(String stack, DeployRequest request) {
    return StackFiles.load(new Stack(shop.world.state(), stack), request)
        .refusal()
        .map(Object::toString)
        .orElse("");
  }

  private void release(String stack, DeployRequest request) {
    shop.submit(shop.command(stack, request));
    shop.world.pass(30);
  }

  @Test
  void a_copy_needs_a_consent_once() {
    anna.edit(".env", "DEBUG", "API_TOKEN=live-2\nDEBUG").release();

    assertThat(refusal("copy", request("")))
        .contains("secrets of shop: API_TOKEN and key.txt", "--env staging", "--share-secrets")
        .doesNotContain("live-2", "DEBUG");
    release("copy", request("").withShareSecrets(Optional.of(true)));
    assertThat(refusal("copy", request(""))).isEmpty();
  }

  @Test
  void harmless_and_tracked_files_need_none() {
    anna.committed.add("key.txt");
    assertThat(refusal("copy", request(""))).isEmpty();

    anna.committed.clear();
    anna.with("key.txt", "other");
    assertThat(refusal("copy", request(""))).isEmpty();
  }

  @Test
  void a_stack_takes_only_the_files_of_its_environment() {
    anna.with("compose.staging.yaml", "services: {worker: {image: 'worker:2'}}");
    release("shop-staging", request("staging"));

    assertThat(shop.world.stored("shop-staging_worker").spec().imageOrEmpty())
        .isEqualTo("worker:2");
    assertThatThrownBy(() -> refusal("shop-staging", request("")))
        .hasMessageContaining("give --env staging");
    assertThatThrownBy(() -> refusal("shop", request("staging")))
        .hasMessageContaining("deployed without --env");
  }

  @Test
  void a_key_deploys_the_file_of_the_environment_but_chooses_none() {
    anna.with(".env.live", "A=b");
    assertThat(anna.deploy(request -> request.withEnvFiles(List.of(".env.live")))).isTrue();
    UnaryOperator<DeployRequest> live = request -> request.withCheckout(checkout("live"));
    assertThat(job.deploy(live)).isFalse();
    assertThat(job.said).contains("An administrator must deploy it once with --env");

    for (Laptop one : List.of(anna, job)) {
      one.with(
          "compose.live.yaml",
          "services: {worker: {environment: {BY: '%s'}}}".formatted(one.isJob));
      assertThat(one.deploy(live)).as(one.said).isTrue();
      assertThat(env("worker")).contains("BY=" + one.isJob);
    }
    assertThat(anna.set(Assignment.set("A", "c"))).as(anna.said).isTrue();
  }

  @Test
  void a_release_takes_the_digests_and_the_tag_of_the_other_stack() {
    String tested = shop.registry.push("web:2", 'a');
    shop.registry.push("worker:1", 'c');
    release("shop-staging", request("staging").withVariables(Map.of("TAG", "2")));
    shop.registry.push("web:2", 'b');
    UnaryOperator<DeployRequest> promote =
        request -> request.withImagesFrom(Optional.of("shop-staging"));

    assertThat(job.deploy(promote)).isFalse();
    assertThat(job.said).contains("a key cannot read another stack");
    assertThat(anna.deploy(promote)).as(anna.said).isTrue();
    assertThat(image("web")).isEqualTo(tested);
    assertThat(anna.set(Assignment.set("PAY", "live-3"))).as(anna.said).isTrue();
    assertThat(image("web")).isEqualTo(tested);

    anna.edit("compose.yaml", "worker:1", "worker:3");
    assertThat(anna.deploy(promote)).isFalse();
    assertThat(anna.said).contains("runs worker:1, but these files give worker:3");
  }

  @Test
  void a_release_takes_stored_images_and_keeps_those_that_the_other_stack_lacks() {
    var project = new dev.waggle.manager.core.commands.stack.Checkout();
    String tested = project.store("shop-staging_web", 2);
    String own = project.store("shop_web", 1);
    Shop builds = project.shop;
    DeployRequest both = builds.request("services: {web: {build: .}, tool: {build: tool}}");
    DeployRequest promote = both.withImagesFrom(Optional.of("shop-staging"));
    builds.deploy(both.withImages(Optional.of(Map.of("shop_web", own, "shop_tool", own))));
    builds.submit(
        builds.command(
            "shop-staging",
            builds
                .request("services: {web: {build: .}}")
                .withImages(Optional.of(Map.of("shop-staging_web", tested)))));
    assertThatThrownBy(() -> builds.deploy(promote)).hasMessageContaining("has not converged");
    builds.world.pass(30);

    StackPlan plan = builds.deploy(promote).plan().orElseThrow();

    assertThat(builds.world.stored("shop_web").spec().imageOrEmpty()).isEqualTo(tested);
    assertThat(builds.world.stored("shop_tool").spec().imageOrEmpty()).isEqualTo(own);
    assertThat(plan.notes())
        .anyMatch(note -> note.format().contains("tool: stack shop-staging has no such service"));
  }
}
