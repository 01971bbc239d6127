package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the steps of an import, in order. An import creates missing objects, and replaces nothing
 * that an operator may have set in this swarm.
 *
 * @param stopped whether all services are created without tasks
 * @param newSubnets whether to allocate new subnets in place of those from Docker's default pool
 */
record ImportPlan(Inventory docker, boolean stopped, boolean newSubnets) {

  List<Step> steps(Inventory waggle) {
    if (docker.swarm().id().equals(waggle.swarm().id())) {
      throw new Failure("--from names this swarm itself: name a manager of Docker's swarm");
    }
    // The node would list Docker's networks as its own, and its engine has their names and subnets.
    if (waggle.networks().stream()
        .anyMatch(own -> docker.networks().stream().anyMatch(it -> it.id().equals(own.id())))) {
      throw new Failure(
          "this node's engine is still in Docker's swarm, and both would want the same names,"
              + " subnets and ports: save that swarm with --save, and take the engine out of it");
    }
    List<Step> steps = new ArrayList<>();
    steps.add(SwarmStep.of(docker.swarm(), waggle.swarm()));
    steps.addAll(NodeSteps.of(docker, waggle));
    steps.addAll(new NetworkSteps(docker, waggle, newSubnets).all());
    steps.addAll(PayloadSteps.of(docker, waggle));
    steps.addAll(ClusterVolumeSteps.of(docker, waggle, steps));
    steps.addAll(new ServiceSteps(this, waggle, steps).all());
    return List.copyOf(steps);
  }
}
