package dev.waggle.sim;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.PlacementPreference;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.SpreadOver;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.sim.world.Descriptions;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Random requests of all kinds that can be planned, for services of all modes and sizes. */
final class RandomRequests {
  private static final String SECRET = "password";
  private static final int MAX_SERVICES = 5;

  private final Simulation world;
  private final Dice dice;
  private int made;

  RandomRequests(Simulation world) {
    this.world = world;
    this.dice = world.workDice();
  }

  /** Creates the secret that some services use, and zones for some workers. */
  void prepare(List<SimHost> workers) {
    Operator operator = new Operator(world);
    SecretSpec secret =
        new SecretSpec(
            Optional.of(SECRET),
            Optional.empty(),
            Optional.of(bytes()),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    operator.achieve(
        "create secret",
        state -> state.secretNamed(SECRET).isPresent(),
        _ -> SecretCommands.create(secret));
    for (SimHost host : workers) {
      Map<String, String> labels = Map.of("zone", dice.oneOf(List.of("a", "b")));
      operator.achieve(
          "label " + host,
          state -> Operator.node(state, host).spec().labelsOrEmpty().equals(labels),
          state -> {
            Node node = Operator.node(state, host);
            NodeSpec spec = node.spec().withLabels(labels);
            return NodeCommands.update(
                host.name(), node.version().index(), spec, () -> LogMembers.NONE);
          });
    }
  }

  private Payload bytes() {
    return Payload.owning(("secret " + made++).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns one request, or an atomic batch of two for different objects. */
  Command<?> any(ClusterState state) {
    List<Service> services = state.services().stream().toList();
    if (services.size() < 2) {
      return create(state);
    }
    Service service = dice.oneOf(services);
    return switch ((int) dice.between(0, 11)) {
      case 0, 1 -> services.size() < MAX_SERVICES ? create(state) : remove(service);
      case 2, 3, 4 -> availability(state);
      case 5 -> SecretCommands.replace(SECRET, bytes(), Optional.empty());
      case 6 -> AllOrNone.of(List.of(change(service), availability(state)));
      case 7 ->
          dice.chance(0.5)
              ? remove(service)
              : AllOrNone.of(List.of(remove(service), create(state)));
      default -> change(service);
    };
  }

  private static Command<?> remove(Service service) {
    return ServiceCommands.remove(service.name());
  }

  private Command<?> availability(ClusterState state) {
    Node node = dice.oneOf(state.nodes().stream().toList());
    Availability wanted =
        node.spec().availabilityOrDefault() != Availability.ACTIVE
            ? Availability.ACTIVE
            : dice.oneOf(List.of(Availability.DRAIN, Availability.DRAIN, Availability.PAUSE));
    return NodeCommands.setAvailability(node.id().value(), wanted, Optional.empty());
  }

  private Command<?> change(Service service) {
    ServiceSpec spec = service.spec();
    TaskSpec task = spec.taskTemplateOrEmpty();
    int kind = (int) dice.between(0, 7);
    if (kind == 0 && service.previousSpec().isPresent()) {
      return ServiceCommands.rollback(service.name(), update(service, spec));
    }
    TaskSpec next =
        switch (kind) {
          case 1 -> task.withForceUpdate(Optional.of(task.forceUpdateOrZero() + 1));
          case 2 -> task.withResources(reservation());
          case 3 -> task.withPlacement(placement(spec.isReplicated()));
          case 4, 5 -> task;
          default -> task.withContainerSpec(task.containerOrEmpty().withImage("alpine:" + made++));
        };
    if (spec.isReplicated() && (kind == 4 || kind == 5 || dice.chance(0.15))) {
      spec = spec.withReplicas(dice.between(0, 8));
    }
    return ServiceCommands.update(service.name(), update(service, spec.withTaskTemplate(next)));
  }

  private static ServiceUpdate update(Service service, ServiceSpec spec) {
    return new ServiceUpdate(service.version().index(), spec, Optional.empty(), AuthFrom.SPEC);
  }

  private Command<?> create(ClusterState state) {
    String name = "s" + made++;
    ServiceMode mode =
        switch ((int) dice.between(0, 9)) {
          case 0, 1 -> new ServiceMode.Global();
          case 2 ->
              dice.chance(0.3)
                  ? new ServiceMode.GlobalJob()
                  : new ServiceMode.ReplicatedJob(
                      Optional.of(dice.between(1, 2)), Optional.of(dice.between(2, 3)));
          default -> new ServiceMode.Replicated(Optional.of(dice.between(1, 6)));
        };
    ContainerSpec container = ContainerSpec.of("alpine");
    if (dice.chance(0.5)) {
      container = container.withSecrets(List.of(reference(state)));
    }
    TaskSpec task =
        TaskSpec.of(container)
            .withResources(reservation())
            .withPlacement(placement(mode instanceof ServiceMode.Replicated));
    ServiceSpec spec = ServiceSpec.of(name, task, mode);
    if (!mode.isJob()) {
      spec = spec.withUpdateConfig(pace()).withRollbackConfig(pace());
    }
    if (dice.chance(0.15)) {
      spec = spec.withEndpointSpec(hostPort(8_000 + made));
    }
    return ServiceCommands.create(spec, Optional.empty());
  }

  private static SecretReference reference(ClusterState state) {
    Optional<String> root = Optional.of("0");
    return new SecretReference(
        Optional.of(
            new FileTarget(Optional.of(SECRET), root, root, Optional.of(0444L), Extra.NONE)),
        state.secretNamed(SECRET).map(secret -> secret.id().value()),
        Optional.of(SECRET),
        Extra.NONE);
  }

  private static EndpointSpec hostPort(long number) {
    return EndpointSpec.EMPTY.withPorts(
        List.of(
            new PortConfig(
                Optional.empty(),
                Optional.of("tcp"),
                Optional.of(80L),
                Optional.of(number),
                Optional.of("host"),
                Extra.NONE)));
  }

  private ResourceRequirements reservation() {
    long tenths = dice.oneOf(List.of(0L, 0L, 0L, 1L, 3L, 6L));
    return Operator.reserving(Resources.of(0, Descriptions.MEMORY / 10 * tenths));
  }

  private Placement placement(boolean isReplicated) {
    return switch ((int) dice.between(0, isReplicated ? 7 : 5)) {
      case 0 -> Placement.ANYWHERE.withConstraints(List.of("node.labels.zone == a"));
      case 1 -> Placement.ANYWHERE.withConstraints(List.of("node.role == worker"));
      case 6 -> Placement.ANYWHERE.withMaxReplicas(dice.between(1, 2));
      case 7 ->
          Placement.ANYWHERE.withPreferences(
              List.of(
                  new PlacementPreference(
                      Optional.of(new SpreadOver(Optional.of("node.labels.zone"), Extra.NONE)),
                      Extra.NONE)));
      default -> Placement.ANYWHERE;
    };
  }

  private UpdateConfig pace() {
    return UpdateConfig.DEFAULT
        .withOrder(dice.chance(0.7) ? "stop-first" : "start-first")
        .withParallelism(dice.oneOf(List.of(1L, 1L, 2L, 0L)))
        .withMonitor(Duration.ofSeconds(1))
        .withDelay(Duration.ofSeconds(dice.between(0, 1)));
  }
}
