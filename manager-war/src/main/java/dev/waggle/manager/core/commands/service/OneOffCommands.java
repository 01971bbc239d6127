package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.oneoff.FilesRestore;
import dev.waggle.manager.core.deciders.oneoff.OneOffNode;
import dev.waggle.manager.core.deciders.oneoff.OneOffSpec;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Actor;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The commands of {@code waggle stack run}. Each is safe to repeat. */
public final class OneOffCommands {
  private OneOffCommands() {}

  /**
   * Creates the job. Its container is prepared, and waits for {@link #start}.
   *
   * @param inventory the answers to {@link #queryBefore}
   */
  public static Command<ServiceId> create(
      String name, RunRequest request, Optional<Inventory> inventory) {
    return once(
        name,
        (draft, context) ->
            References.service(draft.state(), request.service())
                .then(service -> Verdict.accepted(TaskFactory.started(service)))
                .then(service ->
                    Verdict.accepted(
                        request.withoutData().orElse(false)
                            ? withoutData(draft.state(), service)
                            : service))
                .then(service -> createFrom(service, name, request, inventory, draft, context)));
  }

  private static Service withoutData(ClusterState state, Service service) {
    List<LocalData> pinned = VolumePins.of(state).pinnedData(service, 1);
    TaskSpec task = service.spec().taskTemplateOrEmpty();
    List<Mount> kept =
        task.containerOrEmpty().mountsOrEmpty().stream()
            .filter(mount ->
                !mount.isWritable()
                    && LocalData.of(service.name(), mount, 1).filter(pinned::contains).isEmpty())
            .toList();
    return TaskFactory.forRun(
        service,
        service
            .spec()
            .withTaskTemplate(task.withContainerSpec(task.containerOrEmpty().withMounts(kept))));
  }

  /** A stopped service has no task that shows where its unpinned data is. */
  public static Optional<DataQuery> queryBefore(ClusterState state, RunRequest request) {
    return state
        .serviceNamed(request.service())
        .filter(service -> !service.spec().isJob() && !service.policies().pinned())
        .filter(service -> state.streamTasksOf(service.id()).noneMatch(DesiredState::isWanted))
        .map(service -> DataClaims.mounted(service.spec(), 1))
        .filter(data -> !data.isEmpty())
        .map(DataSearch::queryFor);
  }

  /** The runs that copy another stack's backup into this one. */
  public static List<Service> runsInto(ClusterState state, String stack) {
    return state.services().stream()
        .filter(one -> one.isOneOff() && stack.equals(one.spec().labelsOrEmpty().get(OneOff.INTO)))
        .toList();
  }

  /** Makes the creation of a job safe to repeat. */
  public static Command<ServiceId> once(String name, Command<ServiceId> create) {
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            (draft.state().serviceNamed(name).filter(Service::isOneOff).isPresent()
                    ? renew(name)
                    : create)
                .decide(draft, context));
  }

  /** Creates the job from a service, which need not be stored. */
  public static Verdict<ServiceId> createFrom(
      Service service,
      String name,
      RunRequest request,
      Optional<Inventory> inventory,
      Draft draft,
      DecisionContext context) {
    OneOffSpec job = new OneOffSpec(draft.state(), service, request);
    Optional<Rejection> refusal =
        job.contestedData()
            .map(data ->
                Rejection.conflict(
                    "%s, and a second server could damage the data: give a command, or use waggle stack exec"
                        .formatted(data)));
    return Verdict.of(new OneOffNode(draft.state(), service, inventory), refusal)
        .then(OneOffNode::choose)
        .then(node -> Verdict.accepted(job.named(name, node)))
        .then(spec ->
            Verdict.of(spec, FilesRestore.refusal(draft.state(), spec).map(Rejection::conflict)))
        .then(spec ->
            ServiceCommands.create(
                Cause.CREATE,
                SpecCheck.validate(madeBy(draft, spec), false),
                service.bookkeeping().registryAuth(),
                draft,
                context));
  }

  private static ServiceSpec madeBy(Draft draft, ServiceSpec job) {
    Map<String, String> labels = new TreeMap<>(job.labelsOrEmpty());
    draft.actor().ifPresent(actor -> labels.put(OneOff.BY, Actor.authenticated(actor)));
    return job.withLabels(labels);
  }

  /** Tells {@code OneOffReaper} that the client is still there. It changes no object. */
  public static Command<ServiceId> renew(String name) {
    return Command.of(
        ServiceId::new,
        (draft, _) -> {
          Service job = draft.state().serviceNamed(name).filter(Service::isOneOff).orElse(null);
          if (job == null) {
            return Verdict.refused(Rejection.notFound("run", name));
          }
          draft.markWritten(job.id());
          return Verdict.accepted(job.id());
        });
  }

  /** Starts only the task that the client has attached to, so that no command runs twice. */
  public static Command<ServiceId> start(String name, String taskId) {
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            renew(name)
                .decide(draft, context)
                .then(job -> {
                  draft
                      .state()
                      .streamTasksOf(job)
                      .filter(task ->
                          task.id().value().equals(taskId)
                              && task.desiredState() == TaskState.READY)
                      .forEach(task ->
                          draft.put(TaskTransitions.desired(task, TaskState.COMPLETE, context)));
                  return Verdict.accepted(job);
                }));
  }
}
