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
  private final Inventory here;
  private final Map<Subject, Action> earlier = new HashMap<>();

  /** Takes the {@code steps} already planned for networks, configs, secrets and volumes. */
  ServiceSteps(ImportPlan plan, Inventory here, List<Step> steps) {
    this.plan = plan;
    this.docker = plan.docker();
    this.here = here;
    steps.forEach(step -> earlier.put(step.subject(), step.action()));
  }

  List<Step> all() {
    return docker.services().stream()
        .map(
            old ->
                here.service(old.name())
                    .map(own -> compared(old, own))
                    .orElseGet(() -> missing(old)))
        .toList();
  }

  private Step compared(Service old, Service own) {
    List<String> differences = Differences.between(comparable(old, docker), comparable(own, here));
    Pins pins = Pins.of(old.spec(), own.spec(), docker, here);
    return existing(own, pins, differences.isEmpty()).noting(pins.notes()).noting(differences);
  }

  private Step existing(Service own, Pins pins, boolean same) {
    if (Stopped.isStarting(own.spec()) && !plan.stopped()) {
      return StartPlan.step(own.withSpec(pins.spec()), true, here);
    }
    if (!pins.spec().equals(own.spec())) {
      return Step.of(Kind.SERVICE, own.name(), Action.UPDATE, "pin by the new id")
          .writing(Step.Write.update(own, pins.spec()));
    }
    boolean stopped = Stopped.is(own.spec());
    Action unchanged = stopped || pins.open() ? Action.LATER : Action.SAME;
    return Step.of(
        Kind.SERVICE, own.name(), same ? unchanged : Action.DIFFERS, stopped ? "stopped" : "");
  }

  /** Normalizes a spec for comparison. Its constraints may have node ids of either swarm. */
  private ServiceSpec comparable(Service service, Inventory swarm) {
    ServiceSpec named =
        Constraints.byHostname(Constraints.byHostname(portable(service, swarm), swarm), docker);
    ServiceSpec spec = Stopped.withChosenPorts(named, service.endpoint());
    return SpecDefaults.service(SpecNormalizer.service(spec, service::name));
  }

  private static ServiceSpec portable(Service service, Inventory swarm) {
    return References.byName(Stopped.start(service.spec()), swarm);
  }

  private Step missing(Service old) {
    Pins pins = Pins.created(portable(old, docker), docker, here);
    ServiceSpec spec = pins.spec();
    Optional<String> refusal =
        SpecValidator.service(spec)
            .map(Violation::text)
            .or(() -> ambiguousNode(old.spec()))
            .or(() -> takenPort(Stopped.withChosenPorts(spec, old.endpoint())));
    if (refusal.isPresent()) {
      return Step.of(Kind.SERVICE, old.name(), Action.REFUSED, refusal.get());
    }
    List<Subject> needs = new ArrayList<>(References.needs(spec));
    needs.addAll(ClusterVolumeSteps.needs(spec, docker));
    if (spec.endpointSpec().filter(EndpointSpec::needsIngress).isPresent()) {
      docker.ingress().ifPresent(ingress -> needs.add(new Subject(Kind.NETWORK, ingress.name())));
    }
    String lacking =
        needs.stream()
            .filter(need -> earlier.getOrDefault(need, Action.WAITS).leavesOut())
            .map(Subject::toString)
            .collect(Collectors.joining(", "));
    if (!lacking.isEmpty()) {
      return Step.of(Kind.SERVICE, old.name(), Action.WAITS, "for " + lacking);
    }
    return created(old, spec)
        .noting(pins.notes())
        .noting(ServiceNotes.of(old))
        .noting(
            needs.stream()
                .filter(need -> earlier.get(need) == Action.DIFFERS)
                .map(need -> "It gets this swarm's " + need + ", which differs from Docker's.")
                .toList());
  }

  private Step created(Service old, ServiceSpec spec) {
    Map<String, String> conditions = conditions(old);
    boolean stays = plan.stopped() || !conditions.isEmpty();
    boolean stops = stays || !Stopped.chosenPorts(spec, old.endpoint()).isEmpty();
    if (stops && !stays) {
      conditions.put(Stopped.STARTING, "true");
    }
    List<String> notes = new ArrayList<>();
    if (conditions.containsKey(Stopped.VOLUMES)) {
      notes.add(
          "It has data on %s, in %s. Start it when Docker has stopped it there."
              .formatted(conditions.get(Stopped.VOLUMES), String.join(", ", Volumes.local(spec))));
    }
    if (conditions.containsKey(Stopped.BY_NAME)) {
      notes.add("It starts only if you name it: " + conditions.get(Stopped.BY_NAME) + ".");
    }
    String summary = Stopped.size(spec) + (stays ? ", stopped" : "");
    return Step.of(Kind.SERVICE, old.name(), Action.CREATE, summary)
        .noting(notes)
        .creating(stops ? Stopped.stop(spec, old.endpoint(), conditions) : spec);
  }

  /** Returns the reasons not to start the service yet, as labels of {@link Stopped}. */
  private Map<String, String> conditions(Service old) {
    ServiceSpec spec = old.spec();
    Map<String, String> conditions = new TreeMap<>();
    if (Stopped.isCounted(spec) && spec.modeOrDefault().wantedTasks() == 0) {
      return conditions;
    }
    if (!Volumes.local(spec).isEmpty()) {
      String hosts =
          docker.tasksOf(old).stream()
              .map(Inventory.Placed::hostname)
              .distinct()
              .sorted()
              .collect(Collectors.joining(","));
      if (hosts.isEmpty()) {
        conditions.put(Stopped.BY_NAME, "no task in Docker shows where its volumes are");
      } else {
        conditions.put(Stopped.VOLUMES, hosts);
      }
      if (hosts.contains(",") && Volumes.local(spec).stream().anyMatch(it -> it.contains("{{"))) {
        conditions.put(Stopped.BY_NAME, "a slot may start on another host than its volume's");
      }
    }

    boolean mayEnd =
        spec.taskTemplateOrEmpty().restartOrDefault().conditionOrDefault() != RestartCondition.ANY;
    if (spec.isJob()) {
      conditions.put(Stopped.BY_NAME, "it is a job, and would run again");
    } else if (mayEnd && old.serviceStatus().filter(it -> it.runningTasks() == 0).isPresent()) {
      conditions.put(Stopped.BY_NAME, "Docker runs no task of it, so it may have finished");
    }
    if (!ClusterVolumeSteps.needs(spec, docker).isEmpty()) {
      conditions.merge(
          Stopped.BY_NAME,
          "Docker must have released its cluster volumes",
          (one, other) -> one + "; " + other);
    }
    return conditions;
  }

  private Optional<String> ambiguousNode(ServiceSpec spec) {
    return Constraints.of(spec).stream()
        .flatMap(expression -> Constraints.onNodeId(expression).stream())
        .flatMap(onId -> Constraints.node(onId, docker).stream())
        .filter(node -> docker.nodesNamed(node.hostname()).size() > 1)
        .map(
            node ->
                "a constraint names a node by its id, and several nodes have the host name "
                    + node.hostname()
                    + ": use a node label")
        .findFirst();
  }

  private Optional<String> takenPort(ServiceSpec spec) {
    for (PortConfig port : Stopped.ports(spec)) {
      for (Service own : here.services()) {
        if (own.endpoint().portsOrEmpty().stream().anyMatch(taken -> collide(port, taken))) {
          return Optional.of(
              "the service " + own.name() + " has port " + Stopped.publishedPortKey(port));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean collide(PortConfig one, PortConfig other) {
    return one.publishedPortOrZero() != 0
        && Stopped.publishedPortKey(one).equals(Stopped.publishedPortKey(other))
        && (one.publishModeOrDefault() == PublishMode.INGRESS
            || other.publishModeOrDefault() == PublishMode.INGRESS);
  }
}
