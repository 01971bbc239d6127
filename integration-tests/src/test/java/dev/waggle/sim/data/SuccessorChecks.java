package dev.waggle.sim.data;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks that a task with data, which an update or a move has stopped, gets a successor. */
final class SuccessorChecks implements PolicyCheck {
  static final String NO_SUCCESSOR = "successor of the stopped";

  /** By then an update has pulled its image, and has begun. */
  private static final long BEGINS_WITHIN = SimEngine.SLOW_PULL_TAKES + Budgets.SESSION;

  private static final long STARTS_WITHIN = 2 * SimEngine.SLOW_STOP_TAKES + Budgets.ATTEMPTS;

  private final Simulation world;
  private final List<Machine> machines;
  private final Set<Situation> reached;
  private final List<Server> watched = new ArrayList<>();
  private final List<Server> stopped = new ArrayList<>();

  private record Server(Machine machine, TaskId task, UsedMount mount) {}

  SuccessorChecks(Simulation world, List<Machine> machines, Set<Situation> reached) {
    this.world = world;
    this.machines = machines;
    this.reached = reached;
    world.invariants().add(this);
  }

  /**
   * Makes the change, and does nothing else until each task that it stops has a successor.
   *
   * @return whether tasks were writing at that target, and all still run
   */
  boolean spares(String target, Runnable change) {
    watched.addAll(servers());
    // After a restore, the tasks of a removed service stop late.
    watched.removeIf(server ->
        world
            .state()
            .tasks()
            .get(server.task())
            .flatMap(Task::serviceId)
            .flatMap(world.state().services()::get)
            .filter(service -> service.spec().replicas() > 0)
            .isEmpty());
    List<Server> before =
        watched.stream().filter(it -> it.mount().target().equals(target)).toList();
    change.run();
    world.passUntil(BEGINS_WITHIN, watched::isEmpty);
    while (!stopped.isEmpty()) {
      Server old = stopped.removeFirst();
      world
          .invariants()
          .require(
              world.passUntil(
                  STARTS_WITHIN,
                  () -> servers().stream().anyMatch(next -> next.mount().equals(old.mount()))),
              () ->
                  "no %s writer of %s on %s: %s"
                      .formatted(
                          NO_SUCCESSOR,
                          old.mount().source(),
                          old.machine(),
                          Waiting.in(world.state())));
      reached.add(Situation.SUCCESSOR_STARTED);
    }
    watched.clear();
    return !before.isEmpty() && servers().containsAll(before);
  }

  private List<Server> servers() {
    List<Server> servers = new ArrayList<>();
    for (Machine machine : machines) {
      for (TaskId task : machine.host().containers().running()) {
        if (machine.is(Machine.Membership.IN) && machine.isToRun(world.state(), task)) {
          machine.disk().written(task).forEach(it -> servers.add(new Server(machine, task, it)));
        }
      }
    }
    return servers;
  }

  /** A task that has crashed was not stopped. */
  @Override
  public void applied(Step step) {
    for (Server server : List.copyOf(watched)) {
      if (!server.machine().isToRun(step.after(), server.task())) {
        watched.remove(server);
        if (server.machine().host().containers().runs(server.task())) {
          stopped.add(server);
        }
      }
    }
  }
}
