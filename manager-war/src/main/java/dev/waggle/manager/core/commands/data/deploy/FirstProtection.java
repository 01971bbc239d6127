package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.Location;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.write.Amendment;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Protects the services that Docker or an older version has started. They get their pins where they
 * run, before the deploy compares anything. So an unchanged file replaces no task and runs no job.
 */
public record FirstProtection(Stack stack, DesiredStack wanted) {
  private static final List<Label> ADDED =
      List.of(Label.VOLUMES, Label.VOLUMES_BINDS, Label.VOLUMES_ANONYMOUS, Label.OWN_NAMES);

  /** Returns the stack as it is afterwards. */
  public Stack apply(Draft draft, DecisionContext context) {
    Map<String, UnaryOperator<ServiceSpec>> additions = new HashMap<>();
    for (ServiceSpec spec :
        wanted.target().isEmpty() ? wanted.services() : List.<ServiceSpec>of()) {
      Service service = stack.service(spec.nameOrEmpty()).orElse(null);
      if (service != null) {
        List<Mount> volumes = takenOver(stack, service, spec);
        if (!stack.memory().isProtected() || !volumes.isEmpty()) {
          UnaryOperator<ServiceSpec> add = old -> add(old, spec, volumes);
          additions.put(service.name(), add);
          Amendment.store(draft, service, add);
          if (DataPolicy.of(spec).followsPins()) {
            pinOwnData(draft, context, service);
          }
        }
      }
    }
    for (StackRevision old : additions.isEmpty() ? List.<StackRevision>of() : stack.revisions()) {
      List<ServiceSpec> specs =
          old.content().services().stream()
              .map(spec ->
                  additions.getOrDefault(spec.nameOrEmpty(), UnaryOperator.identity()).apply(spec))
              .toList();
      StackContent content =
          new StackContent(specs, old.content().networks(), old.content().payloads());
      StackMemory now = wanted.memory();
      draft.put(
          old.withContent(content)
              .withMemory(
                  Optional.of(
                      Stack.memoryOf(old).withRules(now.rules()).withVolumes(now.volumes()))));
    }
    return new Stack(draft.state(), stack.name());
  }

  /** The mounts that name an anonymous volume of the service's container. */
  private static List<Mount> takenOver(Stack stack, Service service, ServiceSpec spec) {
    List<String> names =
        DataScan.unprotectedTask(stack, service).map(Task::anonymousVolumes).orElse(List.of());
    return Specs.mounts(spec).stream()
        .filter(mount -> mount.source().filter(names::contains).isPresent())
        .toList();
  }

  /** Returns the stack with names for the anonymous volumes that it has taken over afterwards. */
  public static Stack withVolumesOf(Stack before, Stack after) {
    Draft draft = new Draft(before.state());
    for (Service old : before.services()) {
      after
          .service(old.name())
          .map(now -> takenOver(before, old, now.spec()))
          .filter(volumes -> !volumes.isEmpty())
          .ifPresent(volumes -> Amendment.store(draft, old, spec -> named(spec, volumes)));
    }
    return new Stack(draft.state(), before.name());
  }

  private static ServiceSpec named(ServiceSpec old, List<Mount> volumes) {
    ServiceSpec result = old;
    for (Mount volume : volumes) {
      String target = volume.target().orElseThrow();
      if (ComposeContainers.isUnnamed(old, target)) {
        result = ComposeContainers.withVolume(result, target, volume.source().orElseThrow());
      }
    }
    return result;
  }

  private static ServiceSpec add(ServiceSpec old, ServiceSpec spec, List<Mount> volumes) {
    ServiceSpec result = named(old, volumes);
    if (shape(result).equals(shape(spec))) {
      for (Label label : ADDED) {
        String value = spec.labelsOrEmpty().get(label.key());
        result = value == null ? result : Specs.withLabel(result, label, value);
      }
    }
    TaskSpec task = result.taskTemplateOrEmpty();
    Optional<Healthcheck> check = spec.taskTemplateOrEmpty().containerOrEmpty().healthcheck();
    return check.isPresent()
            && task.containerOrEmpty()
                .healthcheck()
                .equals(
                    check.map(own ->
                        new Healthcheck(
                            own.test(),
                            own.interval(),
                            own.timeout(),
                            Optional.empty(),
                            Optional.empty(),
                            own.retries(),
                            own.extra())))
        ? result.withTaskTemplate(
            task.withContainerSpec(task.containerOrEmpty().withHealthcheck(check)))
        : result;
  }

  /** What the labels were chosen for. If it differs, they come with that change. */
  private static List<?> shape(ServiceSpec stored) {
    ServiceSpec spec = Stopped.start(stored);
    DataPolicy policy = DataPolicy.of(spec);
    return List.of(
        Set.copyOf(DataClaims.mounted(spec, 1)),
        policy.mayJoinPin(),
        policy.mayBePinned(),
        policy.mayBePinned() && spec.isSingle());
  }

  /** A single replica that gets no label for its copy of shared data still follows its own. */
  private void pinOwnData(Draft draft, DecisionContext context, Service old) {
    Service service = draft.state().services().get(old.id()).orElseThrow();
    if (service.policies().pinned()
        || !service.dataPolicy().followsPins()
        || wanted.dataScan().isOneEngine()) {
      return;
    }
    for (LocalData data : DataClaims.mounted(service.spec())) {
      List<Node> nodes = nodesUsing(stack, service, data);
      DataCopies copies = wanted.dataScan().of(stack.state(), data);
      if (data.writable()
          && nodes.size() == 1
          && copies.isOn(nodes.getFirst().id())
          && !copies.shared()) {
        new Location.Found(nodes.getFirst(), List.of(data), List.of())
            .store(draft, context.wallClock(), VolumePins.of(draft.state()));
      }
    }
  }

  /** Whether tasks on several nodes use what these labels would pin. A pin would hide a copy. */
  static boolean usesCopies(Stack stack, ServiceSpec labelled) {
    return stack
        .service(labelled.nameOrEmpty())
        .filter(old -> !old.policies().pinned() && (old.spec().isSingle() || !labelled.isSingle()))
        .stream()
        .anyMatch(old ->
            DataClaims.of(labelled, Labels.policies(labelled), 1).stream()
                .filter(DataClaims.mounted(old.spec(), 1)::contains)
                .anyMatch(data -> nodesUsing(stack, old, data).size() > 1));
  }

  /** The nodes on which the service mounts the data, or the stack writes it. */
  private static List<Node> nodesUsing(Stack stack, Service service, LocalData data) {
    ClusterState state = stack.state();
    return stack.services().stream()
        .filter(user -> !user.spec().isGlobal() && !user.dataPolicy().ignoresPins())
        .flatMap(user ->
            state
                .streamTasksOf(user.id())
                .filter(DesiredState::isWanted)
                .filter(task ->
                    new TaskData(state, task)
                        .mounted().stream()
                            .anyMatch(own ->
                                own.key().equals(data.key())
                                    && (own.writable() || user.id().equals(service.id())))))
        .flatMap(task -> VolumePins.boundTo(state, task).stream())
        .distinct()
        .toList();
  }

  /** Returns those volumes by {@code SERVICE:TARGET}. Only the task's node knows the targets. */
  static Map<String, String> anonymousVolumes(Stack stack, DataScan scan, ServiceSpec spec) {
    Task task =
        stack
            .service(spec.nameOrEmpty())
            .flatMap(old -> DataScan.unprotectedTask(stack, old))
            .orElse(null);
    DataPolicy policy = DataPolicy.of(spec);
    Map<String, String> volumes = new TreeMap<>();
    if (task == null || !spec.isSingle() || !policy.mayBePinned() || !policy.keepsAnonymous(true)) {
      return volumes;
    }
    NodeId node = task.nodeId().orElseThrow();
    if (scan.inventory().silent().containsKey(node) && !policy.keepsAnonymous(false)) {
      throw RejectedException.badParameter(
          "no answer from %s, which has anonymous volumes of %s. Deploy when it answers, or give them up by the label %s=keep"
              .formatted(
                  Locator.names(stack.state(), List.of(node)),
                  stack.shortName(spec.nameOrEmpty()),
                  Label.VOLUMES_ANONYMOUS.key()));
    }
    Stream.ofNullable(scan.inventory().reports().get(node))
        .flatMap(report -> report.containers().stream())
        .filter(container -> container.task().equals(task.id().value()))
        .flatMap(container -> container.mounts().stream())
        .filter(mount ->
            mount.anonymous()
                && AnonymousVolumes.isEngineName(mount.source())
                && task.anonymousVolumes().contains(mount.source())
                && ComposeContainers.mayHoldData(spec, mount.target()))
        .forEach(mount -> volumes.put(spec.nameOrEmpty() + ":" + mount.target(), mount.source()));
    return volumes;
  }
}
