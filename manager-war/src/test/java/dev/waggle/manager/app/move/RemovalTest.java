package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.data.reset.CopyCommands;
import dev.waggle.manager.core.commands.data.reset.DataReset;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.reading.data.VolumeScan;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.api.VolumeRemoval;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code waggle volume rm}, after real moves. */
class RemovalTest implements Proposals, DataCleaner {
  private static final Optional<String> ANY = Optional.empty();

  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;
  private final Disks disks = swarm.disks;
  private final CopyCommands commands = new CopyCommands(this, disks, this);
  private Runnable beforeLastCheck = () -> {};

  private void start(String data) {
    swarm.run(spec(using(service("db"), data), "volumes=pinned"));
  }

  private void removeService() {
    world.submit(ServiceCommands.remove("db"));
    swarm.run();
  }

  private VolumeRemoval removeOld(String data, String node) {
    return commands.remove(data, Optional.of(node), true, false);
  }

  private VolumeRemoval removeAny(String data, Optional<String> node) {
    return commands.remove(data, node, false, false);
  }

  private void assertRefused(Runnable removal, String... said) {
    Supplier<String> all = () -> "" + disks.of("n1") + disks.of("n2") + disks.of("n3");
    String before = all.get();
    assertThatThrownBy(removal::run)
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll(said);
    assertThat(all.get()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "/srv/data"})
  void after_a_move_there_and_back_only_the_second_printed_command_deletes(String data) {
    start(data);
    swarm.move(data, "n2");
    swarm.move(data, "n1");
    assertRefused(() -> removeOld(data, "n1"), "no old copy");
    removeService();
    assertRefused(() -> removeOld(data, "n1"), "no old copy");
    assertThat(removeOld(data, "n2").old()).isTrue();
    assertThat(disks.of("n2")).isEmpty();
    assertThat(NodePins.oldCopies(world.node("n2"))).isEmpty();
    assertThat(disks.of("n1")).containsKey(data);
  }

  @Test
  void an_old_copy_goes_while_the_service_runs_and_needs_no_node() {
    start("data");
    swarm.move("data", "n2");
    assertRefused(() -> removeAny("data", ANY), "n1 and n2 each have", "--node");
    assertThat(commands.remove("data", ANY, true, true).node()).isEqualTo("n1");
    assertThat(disks.of("n1")).containsKey("data");
    commands.remove("data", ANY, true, false);
    assertThat(disks.of("n1")).isEmpty();
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void a_restored_note_does_not_make_the_live_copy_old() {
    start("data");
    swarm.move("data", "n2");
    // The nodes remember a move back, which the restored state lacks.
    disks.marksOf("n1").clear();
    disks.marksOf("n2").add("data");
    assertRefused(() -> removeOld("data", "n1"), "no old copy");
    assertThat(listed()).containsExactly("[n1]", "[n2] old");
    disks.marksOf("n2").clear();
    disks.of("n2").clear();
    assertRefused(() -> removeOld("data", "n1"), "no node confirms");
  }

  @Test
  void a_restored_pin_protects_the_old_copy_until_a_person_reuses_it() {
    start("data");
    assertRefused(() -> commands.reuse("data"), "no old copy");
    disks.marksOf("n1").add("data");
    assertRefused(() -> removeOld("data", "n1"), "nothing was removed");
    commands.reuse("data");
    assertThat(disks.marksOf("n1")).isEmpty();
  }

  @Test
  void a_person_prefers_the_pinned_copy_to_a_newer_one() {
    start("data");
    world.change(draft ->
        NewerCopy.note(
            draft,
            world.now().wallClock(),
            world.node("n1").id(),
            "data",
            Optional.of(world.node("n2").id())));
    assertThat(NewerCopy.of(world.state(), world.node("n1"), "data")).isPresent();
    commands.reuse("data");
    assertThat(NewerCopy.of(world.state(), world.node("n1"), "data")).isEmpty();
  }

  @Test
  void the_last_copy_is_not_spare_even_if_it_is_old() {
    start("data");
    swarm.move("data", "n2");
    world.set("n2", NodeState.DOWN);
    assertRefused(() -> removeOld("data", "n1"), "no node confirms");
    assertRefused(() -> removeAny("data", Optional.of("n2")), "waggle volume reset data");
    assertThat(removeAny("data", Optional.of("n1")).old()).isFalse();
  }

  @Test
  void the_note_is_enough_if_the_source_could_not_write_its_mark() {
    start("data");
    swarm.move("data", "n2");
    disks.marksOf("n1").clear();
    assertThat(listed()).containsExactly("[n1] old waggle volume rm --old --node n1 data", "[n2]");
    removeOld("data", "n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "/srv/data"})
  void current_data_goes_with_its_pin_once_no_service_has_it(String data) {
    start(data);
    assertRefused(() -> removeAny(data, ANY), "in use by db");
    world.scale("db", 0);
    swarm.run();
    assertRefused(() -> removeAny(data, ANY), "in use by db");
    removeService();
    assertThat(removeAny(data, ANY).old()).isFalse();
    assertThat(swarm.pinsOf("n1")).isEmpty();
  }

  @Test
  void a_task_that_still_stops_uses_it() {
    start("data");
    world.submit(ServiceCommands.remove("db"));
    assertRefused(() -> removeAny("data", ANY), "in use by db");
  }

  @Test
  void a_deploy_before_the_last_check_saves_it() {
    start("data");
    removeService();
    beforeLastCheck = () -> start("data");
    assertRefused(() -> removeAny("data", ANY), "in use by db");
  }

  @Test
  void nothing_goes_during_a_move_back() {
    start("data");
    swarm.move("data", "n2");
    swarm.at("Commit", () -> assertRefused(() -> removeOld("data", "n1"), "is moving"));
    swarm.move("data", "n1");
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void an_old_directory_stays_while_a_part_of_it_is_current() {
    start("/srv/shop");
    swarm.move("/srv/shop", "n2");
    world.change(
        draft -> draft.put(NodePins.withWritten(world.node("n1"), LocalData.path("/srv/shop/db"))));
    assertRefused(() -> removeOld("/srv/shop", "n1"), "/srv/shop/db is pinned to n1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/home", "/srv", "/srv/data/inner", "/srv/data/../../home", "../data", "", "a/b"})
  void a_path_must_be_known_as_data(String name) {
    start("/srv/data");
    removeService();
    disks.fill(name, "n1");
    assertRefused(() -> removeAny(name, Optional.of("n1")), "is no volume or path");
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "/srv/data"})
  void what_a_move_has_set_aside_may_be_other_data(String data) {
    String aside = data + ".before-move-20270101-120000";
    start(aside);
    assertRefused(() -> removeOld(aside, "n1"), "no old copy");
    String other = aside.replace("120000", "130000");
    disks.fill(other, "n1");
    assertRefused(() -> removeOld(other, "n1"), "may have data that no other copy has");
    assertThat(removeAny(other, Optional.of("n1")).old()).isFalse();
    assertThat(disks.of("n1")).containsOnlyKeys(aside);
  }

  @Test
  void a_copy_that_was_given_up_is_not_spare() {
    start("data");
    world.set("n1", NodeState.DOWN);
    swarm.run();
    world.submit(DataReset.command("data", world.node("n1").key()));
    world.set("n1", NodeState.READY);
    world.scale("db", 1);
    swarm.run();
    disks.fill("data", world.nodesOf("db").getFirst());
    assertThat(listed()).contains("[n1] old waggle volume rm --node n1 data");
    assertRefused(() -> removeOld("data", "n1"), "nothing was removed");
    assertThat(removeAny("data", Optional.of("n1")).old()).isFalse();
  }

  @Test
  void an_old_copy_is_not_spare_after_its_successor_has_vanished_and_was_reset() {
    start("data");
    swarm.move("data", "n2");
    world.scale("db", 0);
    swarm.run();
    world.hang(_ -> true);
    world.scale("db", 1);
    swarm.run();
    String gone = FrozenText.PINNED.text("volume data") + FrozenText.DATA_GONE.text();
    world.change(draft ->
        world.tasks("db").stream()
            .filter(task -> !task.state().isTerminal())
            .forEach(task -> draft.put(task.withStatus(task.status().withErr(gone)))));
    world.submit(DataReset.command("data", world.node("n2").key()));
    assertThat(swarm.pinsOf("n2")).containsExactly("data");
    assertThat(NodePins.isWritten(world.node("n2"), "data")).isFalse();
    assertRefused(() -> removeOld("data", "n1"), "may have data that no other copy has");
  }

  @Test
  void nodes_of_one_engine_have_one_copy() {
    disks.oneEngine = true;
    start("data");
    world.scale("db", 0);
    swarm.run();
    assertRefused(() -> removeAny("data", Optional.of("n3")), "in use by db");
    removeService();
    removeAny("data", ANY);
  }

  private List<String> listed() {
    VolumeScan scan = new VolumeScan(world.state());
    VolumeListing listing = scan.listing(disks.ask(scan.nodes(), scan.query()));
    assertThat(listing.rows()).allMatch(row -> row.copies() == 1);
    return listing.rows().stream()
        .map(row ->
            row.nodes().names()
                + (row.old() ? " old" : "")
                + row.command().map(" "::concat).orElse(""))
        .toList();
  }

  @Override
  public <R> R submit(Command<R> command) {
    List<R> results = new ArrayList<>();
    world.change(draft -> results.add(command.decide(draft, world.now()).orThrow()));
    return results.getFirst();
  }

  @Override
  public ClusterState read() {
    return world.state();
  }

  @Override
  public ClusterState stale() {
    return world.state();
  }

  @Override
  public void check(Node node, LocalData data) {}

  @Override
  public void remove(Node node, LocalData data, Runnable lastCheck) {
    beforeLastCheck.run();
    lastCheck.run();
    disks.of(node.hostname()).remove(data.source());
    unmark(node, data);
  }

  @Override
  public void unmark(Node node, LocalData data) {
    disks.marksOf(node.hostname()).remove(data.key());
  }
}
