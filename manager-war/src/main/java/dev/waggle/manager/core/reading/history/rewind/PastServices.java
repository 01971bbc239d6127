package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.TaskRow;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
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
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Reprieve;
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
      TaskRow pastRow = pastRow(trace);
      pastRow
          .row()
          .facts()
          .serviceId()
          .ifPresent(id -> tasks.computeIfAbsent(id, _ -> new ArrayList<>()).add(pastRow));
    }
    draft.base().retainedSpecs().stream()
        .forEach(spec ->
            versions.merge(
                key(spec.serviceId(), spec.taskTemplate().imageOrEmpty()),
                spec.specVersion(),
                Math::max));
    for (Trace trace : traces.of(ObjectKind.SERVICE)) {
      draft.put(service(trace, tasks.getOrDefault(trace.nextRow().id(), List.of()), traces.at()));
    }
    List<Task> rewound = new ArrayList<>();
    for (Trace trace : traces.of(ObjectKind.TASK)) {
      TaskRow pastRow = pastRow(trace);
      pastRow
          .row()
          .facts()
          .serviceId()
          .map(ServiceId::new)
          .flatMap(draft.state().services()::get)
          .ifPresent(
              service -> rewound.add(task(service, pastRow, trace.changedAt(), traces.at())));
    }
    draft.putTasks(rewound);
  }

  /** Returns the task's row at the time. If there is none, infers RUNNING or PENDING. */
  private TaskRow pastRow(Trace trace) {
    if (trace.pastRow().isPresent()) {
      return new TaskRow(trace.pastRow().get().redacted());
    }
    unknowns.add(Unknowns.Kind.INFERRED, "task " + trace.name());
    TaskRow next = new TaskRow(trace.nextRow());
    boolean ran =
        next.state().isTerminal() || (next.state() == TaskState.RUNNING && !next.isWanted());
    HistoryRow row = next.row();
    HistoryFacts facts =
        row.facts()
            .withState(Optional.of((ran ? TaskState.RUNNING : TaskState.PENDING).apiName()))
            .withDesiredState(
                Optional.of((next.isWanted() ? next.desired() : TaskState.RUNNING).apiName()))
            .withNodeId(
                ran || row.facts().slot().isEmpty() ? row.facts().nodeId() : Optional.empty())
            .withChanged(next.isUnhealthy() ? Optional.empty() : row.facts().changed())
            .withMessage(Optional.empty());
    return new TaskRow(row.withFacts(facts));
  }

  private Service service(Trace trace, List<TaskRow> tasks, Instant at) {
    ServiceId id = new ServiceId(trace.nextRow().id());
    Service current =
        draft.base().services().get(id).orElseGet(() -> rebuild(id, trace, tasks, at));
    unknowns.addChanged(trace);
    String image =
        trace.valueOf(ChangedPart.IMAGE).or(() -> trace.nextRow().facts().image()).orElse("");
    ServiceSpec spec = current.spec().withTaskTemplate(withImage(current, image));
    Optional<Long> replicas =
        trace
            .valueOf(ChangedPart.REPLICAS)
            .filter(text -> text.matches("\\d{1,18}"))
            .map(Long::valueOf);
    Service service =
        current
            .withSpec(replicas.map(spec::withReplicas).orElse(spec))
            .withoutPreviousSpec()
            .withUpdatedAt(trace.changedAt().orElse(current.createdAt()))
            .withUpdateStatus(trace.pastRow().flatMap(PastServices::update));
    return service.withBookkeeping(
        Service.Bookkeeping.NONE
            .withSpecVersion(version(service, image))
            .withPolicy(PastPolicies.of(current, trace)));
  }

  private static Optional<UpdateStatus> update(HistoryRow row) {
    return row.facts()
        .state()
        .flatMap(UpdateState::fromApi)
        .map(state ->
            new UpdateStatus(
                state, Optional.of(row.at()), Optional.empty(), row.facts().message().orElse("")));
  }

  /** Rebuilds a removed service, inferring its mode and replicas from its tasks. */
  private Service rebuild(ServiceId id, Trace trace, List<TaskRow> tasks, Instant at) {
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
        job ? Optional.of(new JobStatus(new JobIteration(0), Optional.empty())) : Optional.empty(),
        Service.Bookkeeping.NONE);
  }

  private Task task(Service service, TaskRow pastRow, Optional<Instant> changedAt, Instant at) {
    TaskId id = new TaskId(pastRow.row().id());
    Task task =
        draft
            .base()
            .tasks()
            .get(id)
            .orElseGet(() -> rebuild(id, service, pastRow, changedAt.orElse(at)));
    Instant since = changedAt.orElse(task.createdAt());
    Optional<JobIteration> jobIteration = task.jobIteration();
    if (jobIteration.isEmpty() || PastPolicies.isOfEarlierRun(service, pastRow)) {
      jobIteration = Optional.empty();
    } else if (pastRow.isWanted()) {
      jobIteration = service.jobStatus().map(JobStatus::jobIteration);
    }
    TaskStatus status =
        TaskStatus.of(since, pastRow.state(), pastRow.isHeld() ? FrozenText.HELD.text() : "")
            .withErr(pastRow.error());
    Optional<Reprieve> reprieve = Optional.empty();
    if (pastRow.isUnhealthy()) {
      status =
          status
              .withContainerStatus(new ContainerStatus("", 0, 0))
              .withContainerBookkeeping(own -> own.withUnhealthy(true));
      // The history does not have the leader's reason.
      reprieve =
          Optional.of(
              new Reprieve(0, Optional.of("it may recover"), Optional.empty(), Optional.empty()));
    }
    return task.withNodeId(pastRow.row().facts().nodeId().map(NodeId::new))
        .withDesiredState(pastRow.desired())
        .withUpdatedAt(since)
        .withStatus(status)
        .withBookkeeping(
            task.bookkeeping()
                .withMove(Optional.empty())
                .withFailures(pastRow.failures(at))
                .withReprieve(reprieve))
        .withJobIteration(jobIteration);
  }

  /** Rebuilds a removed task as older than the rest of its slot: the oldest are removed first. */
  private Task rebuild(TaskId id, Service service, TaskRow pastRow, Instant at) {
    long version = version(service, pastRow.row().facts().image().orElse(""));
    return TaskBuilder.builder()
        .id(id)
        .version(Version.NONE)
        .createdAt(at)
        .updatedAt(at)
        .labels(Map.of())
        .serviceId(Optional.of(service.id()))
        .slot(pastRow.row().facts().slot().orElse(0))
        .status(TaskStatus.of(at, pastRow.state(), ""))
        .desiredState(pastRow.desired())
        .jobIteration(service.jobStatus().map(JobStatus::jobIteration))
        .bookkeeping(Task.Bookkeeping.of(version, pastRow.isWanted() ? 1 : 0))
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
