package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes tasks from the current spec of a service. */
public final class TaskFactory {

  /**
   * Creates a task; for a job, in its current iteration. It starts as PENDING because the allocator
   * runs in the same round. Adds the task's spec to the draft, but not the task.
   */
  Task create(
      Draft draft, DecisionContext context, Service stored, TaskSlot taskSlot, TaskState desired) {
    Service service = effective(stored);
    retain(draft, service);
    return new Task(
        new TaskId(context.freshId()),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        Optional.of(service.id()),
        taskSlot.slot(),
        taskSlot.node(),
        TaskStatus.of(context.wallClock(), TaskState.PENDING, Allocator.ALLOCATED),
        desired,
        Optional.empty(),
        Optional.empty(),
        service.jobStatus().map(JobStatus::jobIteration),
        Optional.empty(),
        Task.Bookkeeping.of(service.bookkeeping().specVersion(), context.clusterMillis()));
  }

  /** Creates a task to replace {@code old} start-first on another node. Does not store it. */
  public static Task createForMove(
      Draft draft,
      DecisionContext context,
      Service service,
      Task old,
      List<Task> slot,
      boolean drain) {
    TaskFactory factory = new TaskFactory();
    Task next =
        factory.orderAfter(
            slot,
            factory.create(draft, context, service, TaskSlot.of(service, old), TaskState.RUNNING));
    return next.withBookkeeping(
        next.bookkeeping().withMove(Optional.of(new TaskMove(old.id(), drain, true))));
  }

  /**
   * Returns the service to create tasks from. While an update is held, which means that it waits
   * for the service's dependencies, that is the service with its previous spec.
   */
  public static Service effective(Service service) {
    return service.previousSpecServes() ? lastReleased(service) : service;
  }

  /** The service with the spec that a one-off run is made from. It is never stored. */
  public static Service forRun(Service service, ServiceSpec spec) {
    return service.withSpec(spec);
  }

  /** The service as it was before a stop. */
  public static Service started(Service service) {
    return service.withSpec(Stopped.start(service.spec()));
  }

  /** The service with the last spec that was not held, if there was one. */
  public static Service lastReleased(Service service) {
    if (service.hold().filter(hold -> hold.previous() != Hold.Previous.NONE).isEmpty()) {
      return service;
    }
    Service.Bookkeeping bookkeeping = service.bookkeeping();
    ServiceSpec previous = service.previousSpec().orElse(service.spec());
    return withRelease(
        service,
        new Release(
            previous,
            bookkeeping.previousSpecVersion(),
            bookkeeping.previousRegistryAuth(),
            Labels.policies(previous)));
  }

  /** The service with the last spec that worked, while its current one has not. */
  public static Optional<Service> lastGood(Service service) {
    return service.lastGood().map(good -> withRelease(service, good));
  }

  /** The service with the spec that some of its tasks were made from. */
  static Service withRetained(Service service, RetainedSpec own) {
    ServiceSpec spec =
        service
            .spec()
            .withTaskTemplate(own.taskTemplate())
            .withNetworks(Optional.empty())
            .withEndpointSpec(own.endpoint());
    return withRelease(
        service, new Release(spec, own.specVersion(), own.registryAuth(), own.policiesOrNone()));
  }

  private static Service withRelease(Service service, Release release) {
    return service
        .withSpec(release.spec())
        .withBookkeeping(
            service
                .bookkeeping()
                .withSpecVersion(release.specVersion())
                .withRegistryAuth(release.registryAuth()))
        .withPolicyState(
            policy -> policy.withPolicies(release.policies()).withHold(Optional.empty()));
  }

  /** Dates the new task after the others, because a slot's tasks are ordered by creation time. */
  Task orderAfter(List<Task> earlier, Task created) {
    Task.Bookkeeping b = created.bookkeeping();
    long createdAt =
        earlier.stream()
            .mapToLong(old -> old.bookkeeping().createdAtMillis() + 1)
            .reduce(b.createdAtMillis(), Math::max);
    return created.withBookkeeping(Task.Bookkeeping.of(b.specVersion(), createdAt));
  }

  /** Keeps the current spec for the tasks that are made from it. */
  private static void retain(Draft draft, Service service) {
    RetainedSpec spec = retainedSpec(service);
    if (draft.state().find(new ObjectRef(ObjectKind.RETAINED_SPEC, spec.key())).isEmpty()) {
      draft.put(spec);
    }
  }

  /** The current spec of the service in the form in which it is kept for its tasks. */
  public static RetainedSpec retainedSpec(Service service) {
    return new RetainedSpec(
        service.id(),
        service.bookkeeping().specVersion(),
        service.name(),
        service.spec().labelsOrEmpty(),
        templateOf(service.spec()),
        service.spec().endpointSpec(),
        service.bookkeeping().registryAuth(),
        Optional.of(service.policies()).filter(policies -> !policies.isEmpty()),
        Version.NONE);
  }

  /** Falls back on the deprecated service-level networks if the task template has none. */
  private static TaskSpec templateOf(ServiceSpec spec) {
    TaskSpec template = spec.taskTemplateOrEmpty();
    return template.networksOrEmpty().isEmpty()
        ? spec.networks().map(template::withNetworks).orElse(template)
        : template;
  }
}
