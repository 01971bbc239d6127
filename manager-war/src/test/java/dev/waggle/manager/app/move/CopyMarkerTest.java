package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.data.GivenUpCopies;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.policy.LocalData;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The service db has its data on n1, until a reset gives that copy up. */
class CopyMarkerTest {
  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;
  private final Disks disks = swarm.disks;
  private final CopyMarker marker = new CopyMarker(() -> Optional.of(world.state()), swarm);

  private void reset(String data) {
    swarm.run(spec(using(service("db"), data), "volumes=pinned"));
    world.scale("db", 0);
    world.pass(10);
    world.change(
        draft -> LostData.giveUp(draft, world.now().wallClock(), LocalData.named(data).key()));
  }

  private void startAgain(String data) {
    world.scale("db", 1);
    swarm.run();
    assertThat(world.nodesOf("db")).containsExactly("n2");
    disks.fill(data, "n2");
  }

  private Inventory ask() {
    return GivenUpCopies.search(world.state())
        .map(search -> disks.ask(search.nodes(), search.query()))
        .orElse(Inventory.NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "/srv/data"})
  void the_copy_is_marked_once_when_its_machine_returns(String data) {
    reset(data);
    disks.silent.add("n1");
    startAgain(data);
    marker.mark(ask());
    assertThat(swarm.marked).isEmpty();

    disks.silent.clear();
    marker.mark(ask());
    marker.mark(ask());
    assertThat(swarm.marked).containsExactly(data + " on n1");
  }

  @Test
  void a_copy_that_a_person_has_pinned_since_the_search_is_not_marked() {
    reset("data");
    Inventory before = ask();
    world.label("n1", Map.of("dev.waggle.volume.data", "here"));
    marker.mark(before);
    assertThat(swarm.marked).isEmpty();
  }

  @Test
  void a_move_back_is_not_marked_before_its_commit() {
    reset("data");
    startAgain("data");
    swarm.at("Staged", () -> marker.mark(ask()));
    swarm.move("data", "n1");
    assertThat(swarm.marked).containsExactly("data on n2");
  }

  @Test
  void a_restored_note_does_not_mark_the_copy_that_a_later_move_has_brought() {
    reset("data");
    startAgain("data");
    disks.marksOf("n2").add("data");
    marker.mark(ask());
    assertThat(swarm.marked).isEmpty();
  }

  @Test
  void the_copy_that_the_pinned_node_shares_is_not_marked() {
    disks.oneEngine = true;
    reset("data");
    startAgain("data");
    marker.mark(ask());
    assertThat(swarm.marked).isEmpty();
  }

  @Test
  void a_deleted_copy_gets_no_mark() {
    reset("data");

    disks.of("n1").clear();
    marker.mark(ask());
    assertThat(swarm.marked).isEmpty();
  }

  @Test
  void a_forced_removal_leaves_no_mark() {
    disks.fill("data", "n1");
    world.change(draft ->
        draft.put(NodePins.withMark(world.node("n1"), "data", PinNote.NONE.asGivenUp(true))));
    assertThat(GivenUpCopies.search(world.state())).isEmpty();
  }
}
