package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Availability;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory that nodes share is never pinned to one where the task cannot run. */
class SharedDirectoryTest extends MovedProject {
  private static final String PINNED = "labels: {dev.waggle.volumes: pinned}, ";

  private static String db(String path, String deploy) {
    return "db: {image: 'db:1', volumes: ['%s:/db'], deploy: {%s}}".formatted(path, deploy);
  }

  private static String on(String node) {
    return "placement: {constraints: [node.hostname==" + node + "]}";
  }

  @Test
  void paused_nodes_are_passed_over() {
    disks.fill("/nfs/db", "n1", "n2", "n3");
    world.set("n1", Availability.PAUSE);
    world.set("n3", Availability.PAUSE);
    deploy(db("/nfs/db", PINNED));
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void nodes_without_room_are_passed_over() {
    disks.fill("/nfs/db", "n1", "n2");
    String port = "ports: [{target: 1, published: 1, mode: host}], deploy";
    String web = "web: {image: w, " + port + ": {" + on("n1") + "}}";
    deploy(web);
    deploy(web, db("/nfs/db", "").replace("deploy", port));
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void while_all_its_nodes_are_paused_it_has_no_pin() {
    disks.fill("/nfs/db", "n1", "n2");
    List.of("n1", "n2").forEach(node -> world.set(node, Availability.PAUSE));
    assertThat(data(deploy(db("/nfs/db", ""))).toString()).contains("no suitable node has");
    assertThat(world.state().nodes().stream()).allMatch(node -> Labels.pins(node.spec()).isEmpty());
    world.set("n2", Availability.ACTIVE);
    disks.settle(world);
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", PINNED})
  void a_constraint_that_no_node_meets_can_be_corrected(String labels) {
    disks.fill("/nfs/db", "n1", "n2", "n3");
    deploy(db("/nfs/db", labels + on("typo")));
    deploy(db("/nfs/db", labels + on("n2")));
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void a_constraint_for_one_node_does_not_make_the_directory_local() {
    disks.fill("/common/db", "n1", "n2", "n3");
    deploy(db("/common/db", on("n1")));
    deploy(db("/common/db", on("n2")));
    assertThat(nodesOf("db")).containsExactly("n2");
  }
}
