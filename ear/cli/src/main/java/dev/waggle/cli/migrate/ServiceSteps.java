package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Subject;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.SpecDefaults;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.validation.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans the import of services. Each is created in one request, once its dependencies exist. */
final class ServiceSteps {
  private final ImportPlan plan;
  private final Inventory docker;
  private final Inventory waggle;
  private final Map<Subject, Action> plannedActions = new HashMap<>();

  /** Takes the {@code steps} already planned for networks, configs, secrets and volumes. */
  ServiceSteps(ImportPlan plan, Inventory waggle, List<Step> steps) {
    this.plan = plan;
    this.docker = plan.docker();
    this.waggle = waggle;
    steps.forEach(step -> plannedActions.put(step.subject(), step.action()));
  }

  List<Step> all() {
    return docker.services().stream()
        .map(old ->
            waggle
                .service(old.name())
                .map(target -> compare(old, target))
                .orElseGet(() -> missingStep(old)))
        .toList();
  }

  private Step compare(Service old, Service target) {
    List<String> differences =
        Differences.between(comparable(old, docker), comparable(target, waggle));
    NodeIdConstraints constraints = NodeIdConstraints.of(old.spec(), target.spec(), docker, waggle);
    return existingStep(target, constraints, differences.isEmpty())
        .withNotes(constraints.notes())
        .withNotes(differences);
  }

  private Step existingStep(Service target, NodeIdConstraints constraints, boolean same) {
    if (StoppedServices.isStarting(target.spec()) && !plan.stopped()) {
      return StartPlan.step(target.withSpec(constraints.spec()), true, waggle);
    }
    if (!constraints.spec().equals(target.spec())) {
      return Step.of(Kind.SERVICE, target.name(), Action.UPDATE, "pin by the new id")
          .withWrites(Step.Write.update(target, constraints.spec()));
    }
    boolean stopped = StoppedServices.isStopped(target.spec());
    Action unchanged = stopped || constraints.unresolved() ? Action.LATER : Action.SAME;
    return Step.of(
        Kind.SERVICE, target.name(), same ? unchanged : Action.DIFFERS, stopped ? "stopped" : "");
  }

  /** Normalizes a spec for comparison. Its constraints may have node ids of either swarm. */
  private ServiceSpec comparable(Service service, Inventory swarm) {
    ServiceSpec named =
        Constraints.byHostname(Constraints.byHostname(portable(service, swarm), swarm), docker);
    ServiceSpec spec = StoppedServices.withChosenPorts(named, service.endpoint());
    return SpecDefaults.service(SpecNormalizer.service(spec, service::name));
  }

  private static ServiceSpec portable(Service service, Inventory swarm) {
    return References.byName(StoppedServices.start(service.spec()), swarm);
  }

  private Step missingStep(Service old) {
    NodeIdConstraints constraints =
        NodeIdConstraints.ofNewService(portable(old, docker), docker, waggle);
    ServiceSpec spec = constraints.spec();
    Optional<String> refusal =
        SpecValidator.service(spec)
            .map(Violation::text)
            .or(() -> ambiguousNode(old.spec()))
            .or(() -> takenPort(StoppedServices.withChosenPorts(spec, old.endpoint())));
    if (refusal.isPresent()) {
      return Step.of(Kind.SERVICE, old.name(), Action.REFUSED, refusal.get());
    }
    List<Subject> needs = new ArrayList<>(References.dependencies(spec));
    needs.addAll(ClusterVolumeSteps.dependencies(spec, docker));
    if (spec.endpointSpec().filter(EndpointSpec::needsIngress).isPresent()) {
      docker.ingress().ifPresent(ingress -> needs.add(new Subject(Kind.NETWORK, ingress.name())));
    }
    String unmet =
        needs.stream()
            .filter(need -> plannedActions.getOrDefault(need, Action.WAITS).isSkipped())
            .map(Subject::toString)
            .collect(Collectors.joining(", "));
    if (!unmet.isEmpty()) {
      return Step.of(Kind.SERVICE, old.name(), Action.WAITS, "for " + unmet);
    }
    return createStep(old, spec)
        .withNotes(constraints.notes())
        .withNotes(ServiceNotes.of(old))
        .withNotes(
            needs.stream()
                .filter(need -> plannedActions.get(need) == Action.DIFFERS)
                .map(need -> "It gets this swarm's " + need + ", which differs from Docker's.")
                .toList());
  }

  private Step createStep(Service old, ServiceSpec spec) {
    Map<String, String> conditions = startConditions(old);
    boolean staysStopped = plan.stopped() || !conditions.isEmpty();
    boolean createStopped =
        staysStopped || !StoppedServices.chosenPorts(spec, old.endpoint()).isEmpty();
    if (createStopped && !staysStopped) {
      conditions.put(StoppedServices.STARTING, "true");
    }
    List<String> notes = new ArrayList<>();
    if (conditions.containsKey(StoppedServices.VOLUMES)) {
      notes.add(
          "It has data on %s, in %s. Start it when Docker has stopped it there."
              .formatted(
                  conditions.get(StoppedServices.VOLUMES), String.join(", ", Volumes.local(spec))));
    }
    if (conditions.containsKey(StoppedServices.BY_NAME)) {
      notes.add("It starts only if you name it: " + conditions.get(StoppedServices.BY_NAME) + ".");
    }
    String summary = StoppedServices.size(spec) + (staysStopped ? ", stopped" : "");
    return Step.of(Kind.SERVICE, old.name(), Action.CREATE, summary)
        .withNotes(notes)
        .withService(createStopped ? StoppedServices.stop(spec, old.endpoint(), conditions) : spec);
  }

  /** Returns the reasons not to start the service yet, as labels of {@link StoppedServices}. */
  private Map<String, String> startConditions(Service old) {
    ServiceSpec spec = old.spec();
    Map<String, String> conditions = new TreeMap<>();
    if (StoppedServices.isScalable(spec) && spec.modeOrDefault().wantedTasks() == 0) {
      return conditions;
    }
    if (!Volumes.local(spec).isEmpty()) {
      String hosts =
          docker.tasksOf(old).stream()
              .map(Inventory.PlacedTask::hostname)
              .distinct()
              .sorted()
              .collect(Collectors.joining(","));
      if (hosts.isEmpty()) {
        conditions.put(StoppedServices.BY_NAME, "no task in Docker shows where its volumes are");
      } else {
        conditions.put(StoppedServices.VOLUMES, hosts);
      }
      if (hosts.contains(",") && Volumes.local(spec).stream().anyMatch(it -> it.contains("{{"))) {
        conditions.put(
            StoppedServices.BY_NAME, "a slot may start on another host than its volume's");
      }
    }

    boolean mayEnd =
        spec.taskTemplateOrEmpty().restartOrDefault().conditionOrDefault() != RestartCondition.ANY;
    if (spec.isJob()) {
      conditions.put(StoppedServices.BY_NAME, "it is a job, and would run again");
    } else if (mayEnd && old.serviceStatus().filter(it -> it.runningTasks() == 0).isPresent()) {
      conditions.put(StoppedServices.BY_NAME, "Docker runs no task of it, so it may have finished");
    }
    if (!ClusterVolumeSteps.dependencies(spec, docker).isEmpty()) {
      conditions.merge(
          StoppedServices.BY_NAME,
          "Docker must have released its cluster volumes",
          (one, other) -> one + "; " + other);
    }
    return conditions;
  }

  private Optional<String> ambiguousNode(ServiceSpec spec) {
    return Constraints.of(spec).stream()
        .flatMap(expression -> Constraints.parseNodeId(expression).stream())
        .flatMap(onId -> Constraints.node(onId, docker).stream())
        .filter(node -> docker.nodesNamed(node.hostname()).size() > 1)
        .map(node ->
            "a constraint names a node by its id, and several nodes have the host name "
                + node.hostname()
                + ": use a node label")
        .findFirst();
  }

  private Optional<String> takenPort(ServiceSpec spec) {
    for (PortConfig port : StoppedServices.ports(spec)) {
      for (Service target : waggle.services()) {
        if (target.endpoint().portsOrEmpty().stream().anyMatch(taken -> collide(port, taken))) {
          return Optional.of(
              "the service "
                  + target.name()
                  + " has port "
                  + StoppedServices.publishedPortKey(port));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean collide(PortConfig one, PortConfig other) {
    return one.publishedPortOrZero() != 0
        && StoppedServices.publishedPortKey(one).equals(StoppedServices.publishedPortKey(other))
        && (one.publishModeOrDefault() == PublishMode.INGRESS
            || other.publishModeOrDefault() == PublishMode.INGRESS);
  }
}
