package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.TaskRow;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.TaskBuilder;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.object.service.JobIteration;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Rewinds services and their tasks to an earlier time. */
final class PastServices {
  private final Draft draft;
  private final Unknowns unknowns;

  /** By service and image, the version of the spec that tasks with this image get. */
  private final Map<List<String>, Long> versions = new HashMap<>();

  PastServices(Draft draft, Unknowns unknowns) {
    this.draft = draft;
    this.unknowns = unknowns;
  }

  void rewind(Traces traces) {
    Map<String, List<TaskRow>> tasks = new HashMap<>();
    for (Trace trace : traces.of(ObjectKind.TASK)) {
      TaskRow then = then(trace);
      then.row()
          .facts()
          .serviceId()
          .ifPresent(id -> tasks.computeIfAbsent(id, any -> new ArrayList<>()).add(then));
    }
    draft.base().retainedSpecs().stream()
        .forEach(
            spec ->
                versions.merge(
                    key(spec.serviceId(), spec.taskTemplate().containerOrEmpty().imageOrEmpty()),
                    spec.specVersion(),
                    Math::max));
    for (Trace trace : traces.of(ObjectKind.SERVICE)) {
      draft.put(service(trace, tasks.getOrDefault(trace.after().id(), List.of()), traces.at()));
    }
    List<Task> rewound = new ArrayList<>();
    for (Trace trace : traces.of(ObjectKind.TASK)) {
      TaskRow then = then(trace);
      then.row()
          .facts()
          .serviceId()
          .map(ServiceId::new)
          .flatMap(draft.state().services()::get)
          .ifPresent(service -> rewound.add(task(service, then, trace.changedAt(), traces.at())));
    }
    draft.putTasks(rewound);
  }

  /** Returns the task's row at the time. If there is none, infers RUNNING or PENDING. */
  private TaskRow then(Trace trace) {
    if (trace.then().isPresent()) {
      return new TaskRow(trace.then().get().unquoted());
    }
    unknowns.add(Unknowns.Kind.INFERRED, "task " + trace.name());
    TaskRow next = new TaskRow(trace.after());
    boolean ran =
        next.state().isTerminal() || (next.state() == TaskState.RUNNING && !next.isWanted());
    HistoryRow row = next.row();
    HistoryFacts facts =
        row.facts()
            .withState(Optional.of((ran ? TaskState.RUNNING : TaskState.PENDING).apiName()))
            .withDesiredState(
                Optional.of((next.isWanted() ? next.desired() : TaskState.RUNNING).apiName()))
            .withNodeId(row.facts().nodeId().filter(any -> ran || row.facts().slot().isEmpty()))
            .withMessage(Optional.empty());
    return new TaskRow(row.withFacts(facts));
  }

  private Service service(Trace trace, List<TaskRow> tasks, Instant at) {
    ServiceId id = new ServiceId(trace.after().id());
    Service today = draft.base().services().get(id).orElseGet(() -> removed(id, trace, tasks, at));
    unknowns.addChanged(trace);
    String image =
        trace.valueOf(ChangedPart.IMAGE).or(() -> trace.after().facts().image()).orElse("");
    ServiceSpec spec = today.spec().withTaskTemplate(withImage(today, image));
    Optional<Long> replicas =
        trace
            .valueOf(ChangedPart.REPLICAS)
            .filter(text -> text.matches("\\d{1,18}"))
            .map(Long::valueOf);
    Service service =
        today
            .withSpec(replicas.map(spec::withReplicas).orElse(spec))
            .withoutPreviousSpec()
            .withUpdatedAt(trace.changedAt().orElse(today.createdAt()))
            .withUpdateStatus(trace.then().flatMap(PastServices::update));
    return service.withBookkeeping(
        Service.Bookkeeping.NONE
            .withSpecVersion(version(service, image))
            .withPolicy(PastPolicies.of(today, trace)));
  }

  private static Optional<UpdateStatus> update(HistoryRow row) {
    return row.facts()
        .state()
        .flatMap(UpdateState::fromApi)
        .map(
            state ->
                new UpdateStatus(
                    state,
                    Optional.of(row.at()),
                    Optional.empty(),
                    row.facts().message().orElse("")));
  }

  /** Rebuilds a removed service, inferring its mode and replicas from its tasks. */
  private Service removed(ServiceId id, Trace trace, List<TaskRow> tasks, Instant at) {
    unknowns.add(Unknowns.Kind.REMOVED, "service " + trace.name());
    boolean global = tasks.stream().anyMatch(task -> task.row().facts().slot().isEmpty());
    boolean job = tasks.stream().anyMatch(task -> task.desired() == TaskState.COMPLETE);
    Optional<Long> slots =
        Optional.of(
            tasks.stream()
                .filter(TaskRow::isWanted)
                .map(task -> task.row().facts().slot())
                .distinct()
                .count());
    ServiceMode mode;
    if (job) {
      mode = global ? new ServiceMode.GlobalJob() : new ServiceMode.ReplicatedJob(slots, slots);
    } else {
      mode = global ? new ServiceMode.Global() : new ServiceMode.Replicated(slots);
    }
    Instant created = trace.changedAt().orElse(at);
    return new Service(
        id,
        Version.NONE,
        created,
        created,
        ServiceSpec.of(trace.name(), TaskSpec.EMPTY, mode),
        Optional.empty(),
        Endpoint.EMPTY,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new JobStatus(new JobIteration(0), Optional.empty())).filter(any -> job),
        Service.Bookkeeping.NONE);
  }

  private Task task(Service service, TaskRow then, Optional<Instant> changedAt, Instant at) {
    TaskId id = new TaskId(then.row().id());
    Task task =
        draft
            .base()
            .tasks()
            .get(id)
            .orElseGet(() -> removed(id, service, then, changedAt.orElse(at)));
    Instant since = changedAt.orElse(task.createdAt());
    return task.withNodeId(then.row().facts().nodeId().map(NodeId::new))
        .withDesiredState(then.desired())
        .withUpdatedAt(since)
        .withStatus(
            TaskStatus.of(since, then.state(), then.isHeld() ? Scheduler.HELD : "")
                .withErr(then.error()))
        .withBookkeeping(
            task.bookkeeping().withMove(Optional.empty()).withFailures(then.failures(at)))
        .withJobIteration(
            task.jobIteration()
                .filter(any -> !PastPolicies.isOfEarlierRun(service, then))
                .flatMap(
                    run ->
                        then.isWanted()
                            ? service.jobStatus().map(JobStatus::jobIteration)
                            : Optional.of(run)));
  }

  /** Rebuilds a removed task as older than the rest of its slot: the oldest are removed first. */
  private Task removed(TaskId id, Service service, TaskRow then, Instant at) {
    long version = version(service, then.row().facts().image().orElse(""));
    return TaskBuilder.builder()
        .id(id)
        .version(Version.NONE)
        .createdAt(at)
        .updatedAt(at)
        .labels(Map.of())
        .serviceId(Optional.of(service.id()))
        .slot(then.row().facts().slot().orElse(0))
        .status(TaskStatus.of(at, then.state(), ""))
        .desiredState(then.desired())
        .jobIteration(service.jobStatus().map(JobStatus::jobIteration))
        .bookkeeping(Task.Bookkeeping.of(version, then.isWanted() ? 1 : 0))
        .build();
  }

  /** Returns the spec version for an image. A lost spec is rebuilt from the current one. */
  private long version(Service service, String image) {
    List<String> key = key(service.id(), image);
    long version = versions.getOrDefault(key, draft.base().appliedIndex() + 1 + versions.size());
    if (versions.putIfAbsent(key, version) == null) {
      draft.put(
          new RetainedSpec(
              service.id(),
              version,
              service.name(),
              service.spec().labelsOrEmpty(),
              withImage(service, image),
              service.spec().endpointSpec(),
              Optional.empty(),
              Optional.empty(),
              Version.NONE));
    }
    return version;
  }

  private static List<String> key(ServiceId service, String image) {
    return List.of(service.value(), image);
  }

  private static TaskSpec withImage(Service service, String image) {
    TaskSpec template = service.spec().taskTemplateOrEmpty();
    return template.withContainerSpec(template.containerOrEmpty().withImage(image));
  }
}
