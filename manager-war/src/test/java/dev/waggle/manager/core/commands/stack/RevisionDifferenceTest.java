package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.deciders.stack.RevisionDifference;
import dev.waggle.manager.core.reading.history.SpecChanges;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RevisionChanges;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RevisionDifferenceTest {
  private static final String SECOND =
      """
      services:
        cache:
          image: cache:1
        web:
          image: web:2
          environment: {TOKEN: "${TOKEN}"}
          secrets: [key]
          deploy: {replicas: 2, labels: {owner: second-label}}
      secrets:
        key: {file: key.txt}
      """;

  private final Shop shop = new Shop();

  private List<RevisionChanges> afterSecondDeploy(boolean details) {
    shop.rollOut(Shop.FILE);
    shop.files.putAll(Map.of("key.txt", "second-key", ".env", "TOKEN=second-token"));
    shop.deploy(shop.request(SECOND).withPrune(true));
    List<RevisionChanges> all = RevisionDifference.of(shop.stack(), details);
    assertThat(EngineJson.api().toJson(all)).doesNotContain("first-", "second-");
    return all;
  }

  @Test
  void an_administrator_reads_the_names_of_all_entries_and_no_value() {
    List<RevisionChanges> all = afterSecondDeploy(true);
    assertThat(Shop.lines(all.get(0).changes()))
        .containsExactly(
            "create shop_cache Image Replicas",
            "update shop_web Labels.owner Image Env.TOKEN Secrets.shop_key",
            "update shop_key",
            "remove shop_db");
    assertThat(EngineJson.api().toJson(all.get(0))).contains("web:1", "web:2");
    assertThat(all.get(1).since()).isZero();
    assertThat(Shop.lines(all.get(1).changes())).allMatch(line -> line.startsWith("create"));
  }

  @Test
  void a_viewer_reads_only_the_keys_of_labels() {
    assertThat(Shop.lines(afterSecondDeploy(false).getFirst().changes()))
        .contains("update shop_web Labels.owner Image Env Secrets");
  }

  @Test
  void a_revision_whose_predecessor_was_dropped_does_not_seem_to_create_the_stack() {
    for (int i = 1; i <= 12; i++) {
      shop.rollOut("services: {web: {image: 'web:%d'}}".formatted(i));
    }
    List<RevisionChanges> all = RevisionDifference.of(shop.stack(), true);
    assertThat(all).hasSize(shop.stack().revisions().size() - 1);
    assertThat(all)
        .allSatisfy(
            one -> assertThat(Shop.lines(one.changes())).containsExactly("update shop_web Image"));
  }

  @Test
  void the_history_names_the_first_changed_labels() {
    shop.rollOut(Shop.FILE);
    ServiceSpec web = shop.world.stored("shop_web").spec();
    ServiceSpec before = web.withLabels(Map.of("a", "1", "same", "1"));
    ServiceSpec after =
        web.withLabels(Map.of("b, image x to y", "", "c:secret", "", "d", "", "same", "1"));
    assertThat(SpecChanges.service(before, after)).isEqualTo("labels (a b… c… +1)");
  }
}
