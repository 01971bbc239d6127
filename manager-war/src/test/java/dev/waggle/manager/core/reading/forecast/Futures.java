package dev.waggle.manager.core.reading.forecast;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.task;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Forecast;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds swarms of the nodes n1, n2 and n3, and commands, for forecast tests. */
final class Futures {
  static final LogMembers ONE_MANAGER = new LogMembers(List.of("m"), Set.of("m"));

  private Futures() {}

  /** Returns the three nodes plus {@code more}, which may replace nodes of the same name. */
  static ClusterState swarm(Clusters.Part... more) {
    Map<ObjectRef, StoredObject> objects = new LinkedHashMap<>();
    Stream.concat(Stream.of(cluster(), node("n1"), node("n2"), node("n3")), Stream.of(more))
        .flatMap(Clusters.Part::objects)
        // Set a version as the log would: the next spec's number derives from it.
        .map(object -> object instanceof Service s ? s.withVersion(new Version(1)) : object)
        .forEach(object -> objects.put(ObjectRef.of(object), object));
    return Clusters.clusterWith(() -> objects.values().stream());
  }

  /** The service with this many replicas, which run on n1, n2, n3, n1 and so on. */
  static Clusters.Part running(ServiceFixture service, int replicas) {
    String name = service.build().name();
    return () ->
        Stream.concat(
            service.replicas(replicas).objects(),
            IntStream.rangeClosed(1, replicas)
                .mapToObj(slot -> task(name, slot).on("n" + (1 + (slot - 1) % 3)).build()));
  }

  static Forecast of(ClusterState state) {
    return of(state, _ -> true, ControlLimits.DEFAULT, () -> 0);
  }

  static Forecast of(
      ClusterState state,
      Predicate<NodeId> takesTasks,
      ControlLimits limits,
      DoubleSupplier spent) {
    return new Forecast(
        state,
        new Forecast.Environment(
            Clusters.at(1_000), takesTasks, limits, _ -> 1, EngineJson::fieldName, spent));
  }

  static Command<?> scale(String service, long replicas) {
    return new ServiceAdjustment(
            Optional.of(replicas), Optional.empty(), false, Optional.empty(), true)
        .command(service);
  }

  static Command<?> image(String service, String image) {
    return new ServiceAdjustment(
            Optional.empty(), Optional.of(image), false, Optional.empty(), true)
        .command(service);
  }

  static Command<?> update(String service, ServiceSpec spec) {
    return ServiceCommands.update(
        service, new ServiceUpdate(1, spec, Optional.empty(), AuthFrom.SPEC));
  }

  static Command<?> set(String node, Availability availability) {
    return NodeCommands.setAvailability(node, availability, Optional.empty());
  }

  /** The state after the command, and before any decider. */
  static ClusterState after(ClusterState state, Command<?> command) {
    Draft draft = new Draft(state);
    command.decide(draft, Clusters.at(0)).orThrow();
    return Clusters.committed(draft, Clusters.at(0));
  }

  /** Returns each node's task count before and after the plan, such as "n1 2>3". */
  static List<String> nodes(Plan plan) {
    return plan.nodes().stream().map(n -> n.name() + " " + n.before() + ">" + n.after()).toList();
  }

  static List<String> changes(Plan plan) {
    return plan.changes().stream().map(Plan.PlannedChange::text).toList();
  }
}
