package dev.waggle.sim.data;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Set;

/**
 * Checks that no duplicates run at once. Here duplicates write the same data at the same target.
 */
record DuplicateChecks(Simulation world, Set<Situation> reached) implements PolicyCheck {
  static final String DUPLICATES = "twins write";

  @Override
  public void started(SimHost host, TaskId task) {
    SimLocalVolumes disk = host.volumes();
    for (TaskId other : host.containers().running()) {
      for (UsedMount mount : other.equals(task) ? List.<UsedMount>of() : disk.written(task)) {
        world
            .invariants()
            .require(
                !disk.written(other).contains(mount)
                    || areStrangers(
                        disk.identity(task, mount.target()), disk.identity(other, mount.target())),
                () ->
                    "%s %s on %s: %s"
                        .formatted(
                            DUPLICATES,
                            mount.source(),
                            host,
                            disk.users(List.of(other, task)).stream()
                                .map(DataUser::name)
                                .toList()));
        if (disk.written(other).stream().anyMatch(its -> its.source().equals(mount.source()))) {
          reached.add(Situation.SHARED_WITH_ANOTHER_SERVICE);
        }
      }
    }
  }

  /** Nothing tells that two built services are one, if both their stacks and their names differ. */
  private static boolean areStrangers(WriterIdentity one, WriterIdentity other) {
    return !one.stack().equals(other.stack())
        && !one.service().equals(other.service())
        && StoredImageName.isReserved(one.image());
  }

  @Override
  public void applied(Step step) {}
}
