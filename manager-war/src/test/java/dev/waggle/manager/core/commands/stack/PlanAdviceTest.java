package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.Note;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a plan says about a restart and a rename. */
class PlanAdviceTest {
  private static final String FILE =
      """
      services:
        db: {image: 'db:1', deploy: {replicas: 1}}
        migrate: {image: 'app:1', depends_on: [db], deploy: {mode: replicated-job}}
        web: {image: 'app:1', depends_on: [migrate], deploy: {update_config: {order: start-first}}}
        front: {image: 'front:1', depends_on: [web]}
        idle: {image: 'idle:1', depends_on: [db], deploy: {replicas: 0}}
      """;

  private final Shop shop = new Shop();

  private List<String> notes(String from, String to) {
    return shop.plan(FILE.replace(from, to)).notes().stream().map(Note::text).toList();
  }

  @Test
  void a_restart_names_the_running_services_that_depend_on_it() {

    shop.deploy(FILE);
    assertThat(notes("db:1", "db:2"))
        .containsExactly("service shop_db restarts, and shop_front and shop_web depend on it");
    assertThat(notes("app:1", "app:2")).as("a job, and start-first").isEmpty();
    assertThat(notes("replicas: 1", "replicas: 2")).noneMatch(note -> note.contains("restarts"));
    assertThat(notes("front:1", "front:2")).isEmpty();
    assertThat(shop.deploy(shop.request(FILE.replace("db:1", "db:2")).withStrict(true)).changed())
        .isTrue();
  }

  @Test
  void a_renamed_service_is_told_how_to_get_its_port() {
    shop.noPrune = true;
    String ingress = "{\"Name\":\"ingress\",\"Ingress\":true}";
    shop.world.submit(
        NetworkCommands.create(EngineJson.api().fromJson(ingress, NetworkSpec.class)));
    String file = "services: {%s: {image: web, ports: ['80:80']}}";
    shop.deploy(file.formatted("web"));
    assertThatThrownBy(() -> shop.deploy(file.formatted("app")))
        .hasMessageContainingAll("shop_web", "add --prune");
    assertThat(shop.deploy(shop.request(file.formatted("app")).withPrune(true)).changed()).isTrue();
    assertThatThrownBy(
            () -> shop.submit(shop.command("other", shop.request(file.formatted("app")))))
        .hasMessageContaining("Publish another number");
  }
}
