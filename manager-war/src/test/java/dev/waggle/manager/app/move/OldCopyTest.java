package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a person brings back the copy that a move has left. */
class OldCopyTest {
  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;

  private void move(String data, String... labels) {
    world.label("n1", Map.of(Label.PIN.key() + LocalData.named(data).key(), "here"));
    swarm.run(spec(using(service("db"), data), labels));
    swarm.move(data, "n2");
  }

  private void loseTarget() {
    world.set("n2", NodeState.DOWN);
    world.submit(NodeCommands.remove("n2", true));
    swarm.run();
  }

  private String assertWaits(String service) {
    assertThat(world.running(service)).isEmpty();
    assertThat(swarm.pinsOf("n1")).isEmpty();
    return assertThat(world.waits(service))
        .singleElement()
        .asString()
        .contains("old copy", "start empty")
        .actual();
  }

  @ParameterizedTest
  @CsvSource({"data,n1", "data,n3", "/srv/data,n3"})
  void the_service_starts_empty_once_it_is_removed(String data, String other) {
    move(data, "volumes=pinned");
    loseTarget();
    assertWaits("db");
    world.set(other, Availability.PAUSE);
    swarm.disks.of("n1").clear();
    swarm.run();
    assertThat(world.running("db")).hasSize(1);
  }

  @Test
  void a_service_without_labels_waits_until_a_person_pins_it() {
    move("data");
    loseTarget();
    assertWaits("db");
    swarm.run(spec(using(service("db"), "data"), "volumes=pinned"));
    swarm.obey(assertWaits("db").replace("NODE", "n1"));
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void a_service_without_labels_goes_on_when_the_mark_goes() {
    move("data");
    loseTarget();
    swarm.disks.of("n1").clear();
    DataSearch search = DataSearch.ofUnusedPins(world.state()).orElseThrow();
    search
        .resultCommand(
            world.state(), swarm.disks.ask(search.nodes(), search.query()), Successors::refusalOn)
        .ifPresent(world::submit);
    swarm.run();
    assertThat(world.running("db")).hasSize(1);
  }

  @Test
  void a_part_of_it_is_as_old() {
    move("/srv/shop", "volumes=pinned");
    world.deploy(spec(service("db")));
    loseTarget();
    swarm.run(spec(using(service("app"), "/srv/shop/files"), "volumes=pinned"));
    assertWaits("app");
  }

  @Test
  void a_constraint_does_not_revive_it() {
    move("/srv/data");
    swarm.run(spec(using(service("app").constraints("node.hostname==n1"), "/srv/data")));
    assertThat(world.running("app")).isEmpty();
  }

  @Test
  void the_mark_goes_when_the_data_returns_or_is_gone() {
    move("data", "volumes=pinned");
    swarm.move("data", "n1");
    assertThat(world.node("n1").bookkeeping().pins()).isEmpty();
    assertThat(world.node("n2").bookkeeping().pins()).isPresent();
    swarm.disks.of("n2").clear();
    swarm.run();
    assertThat(world.node("n2").bookkeeping().pins()).isEmpty();
  }

  @Test
  void the_marks_of_a_node_are_limited() {
    swarm.run(spec(using(service("db"), "data"), "volumes=pinned"));
    Node node = world.node("n1");
    Map<String, PinNote> marks =
        IntStream.range(0, VolumePins.MAX_ON_A_NODE)
            .boxed()
            .collect(
                Collectors.toMap(
                    i -> "old" + i, _ -> new PinNote(Optional.empty(), false, false, true)));
    world.change(
        draft -> draft.put(node.withBookkeeping(node.bookkeeping().withPins(Optional.of(marks)))));
    assertThatThrownBy(() -> swarm.plan("data", "n2")).hasMessageContaining("1,000 old copies");
  }

  @Test
  void the_source_keeps_a_mark_that_outlasts_a_restore() {
    move("data", "volumes=pinned");
    swarm.plan("data", "n3");
    assertThat(swarm.marked).containsExactly("data on n1");
  }
}
