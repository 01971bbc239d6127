package dev.waggle.sim;

import static dev.waggle.sim.Scenarios.holds;
import static dev.waggle.sim.Scenarios.needs;
import static dev.waggle.sim.Scenarios.running;
import static dev.waggle.sim.Scenarios.world;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Cluster;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code swarm init --force-new-cluster}: one manager's data become the swarm. */
class NewEpochSimTest {
  /** Long enough for a lost node to be Down and its tasks to be rescheduled. */
  private static final long LONG =
      Cluster.Settings.DEFAULT.grace().toMillis() + Budgets.DOWN + Budgets.SESSION;

  /** The two returning managers would form a majority of the old swarm. */
  @Test
  void old_peers_that_come_back_take_nothing_over() {
    needs(
        Bug.EPOCHS_NOT_ASKED,
        work -> {
          Simulation world = world(work);
          SimHost survivor = work.managers().getFirst();
          List<SimHost> lost = work.managers().subList(1, 3);
          List<List<TaskId>> before = running(work.workers());
          lost.forEach(SimHost::powerOff);
          world.pass(LONG);
          world.swarm().forceNewCluster(survivor);
          world.pass(LONG);
          assertThat(stillRunning(before, work.workers())).as("while two were away").isTrue();
          lost.forEach(SimHost::powerOn);
          world.pass(2 * LONG);
          assertThat(stillRunning(before, work.workers())).as("when they are back").isTrue();
          assertThat(world.leader().orElseThrow().connected())
              .containsAll(world.hosts().stream().map(SimHost::id).toList());
          assertThat(lost).noneMatch(old -> old.manager().isPresent());
          endsWell(work);
        });
  }

  /** Allows additional tasks, which may have moved here from the lost nodes. */
  private static boolean stillRunning(List<List<TaskId>> before, List<SimHost> hosts) {
    for (int i = 0; i < hosts.size(); i++) {
      if (!hosts.get(i).containers().running().containsAll(before.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Until a new cluster is forced, nodes reject the restored state: they saw a later one. */
  @Test
  void the_swarm_of_a_restored_backup_goes_on_once_it_is_made_anew() {
    holds(work -> {
      Simulation world = world(work);
      SimLog.Backup backup = world.log().backup();
      work.operator().create("later", 3);
      work.operator().awaitRunning("later", 3, Budgets.ATTEMPTS);
      for (int i = 0; i < 4; i++) {
        world.log().stepDown(world.log().leader().orElseThrow(), "the test wants another");
        world.await("leader", Budgets.LEADER, () -> world.leader().isPresent());
      }
      work.operator().awaitSessions(world.hosts().toArray(SimHost[]::new));
      world.pass(2_000);
      work.workers().forEach(SimHost::restartProcess);
      world.swarm().restore(backup);
      world.await("leader", Budgets.LEADER, () -> world.leader().isPresent());
      world.pass(Budgets.SESSION);
      SimHost survivor = world.leader().orElseThrow().host();
      List<SimHost> others = work.managers().stream().filter(m -> m != survivor).toList();
      others.forEach(SimHost::powerOff); // forcing is refused while there is a leader
      world.swarm().forceNewCluster(survivor);
      others.forEach(SimHost::powerOn);
      endsWell(work);
    });
  }

  private static void endsWell(Workload work) {
    work.healAndSettle();
  }
}
