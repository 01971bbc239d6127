package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stackkey.ShopKey;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.ServiceNames;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stop or restart loses what a task has written beside its code only after a consent. */
class OwnFilesTest extends MovedProject {
  private static final ServiceNames ALL = new ServiceNames(List.of());

  private final ShopKey key;

  OwnFilesTest() {
    ShopKey key = new ShopKey();
    super(key.shop);
    this.key = key;

    directories.put(".", ClientDirectory.UNREAD.withCodeFile(Optional.of("app.py")));
    build(1);
    deploy("web: {image: w, build: ., volumes: ['.:/code']}", DB);
    world.pass(40);
    disks.written.put("shop_web", List.of("/code/my db.sqlite3"));
  }

  private String stop(ServiceNames request) {
    return key.refusal(() -> key.stacks.stop("shop", ShopKey.json(request)));
  }

  private static ServiceNames consenting() {
    return new ServiceNames(List.of(), Optional.of(List.of("shop_web:files")), Optional.empty());
  }

  @Test
  void the_refusal_names_the_copy_and_the_consent() {
    String container = "shop_web.1." + world.running("shop_web").getFirst().id().value();

    assertThat(stop(ALL))
        .contains("docker cp '" + container + ":/code/my db.sqlite3' .")
        .endsWith("add --use-data shop_web:files")
        .isEqualTo(key.refusal(() -> key.stacks.restart("shop", ShopKey.json(ALL))));
    assertThat(key.refusal(() -> key.stacks.start("shop", ShopKey.json(ALL)))).isEmpty();
    assertThat(stop(consenting())).isEmpty();
    assertThat(stop(ALL)).as("a repeated stop").isEmpty();
  }

  @Test
  void another_service_stops_unless_this_one_would_follow() {
    List<String> db = List.of("shop_db");

    assertThat(stop(new ServiceNames(db, Optional.empty(), Optional.of(List.of("shop_web")))))
        .endsWith("shop_web:files");
    assertThat(stop(new ServiceNames(db))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "silent", "down"})
  void a_node_in_trouble_leaves_a_way_to_stop(String trouble) {
    String node = nodesOf("web").getFirst();
    disks.written.clear();

    if (trouble.equals("silent")) {
      disks.silent.add(node);
      assertThat(stop(ALL)).contains(node + " does not answer").endsWith("shop_web:files");
    } else if (trouble.equals("down")) {
      world.set(node, NodeState.DOWN);
    }
    assertThat(stop(trouble.equals("silent") ? consenting() : ALL)).isEmpty();
  }
}
