package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.write.Cause;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.TaskStamps;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Service;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/** The commands of {@code waggle stack run}. Each is safe to repeat. */
public final class OneOffCommands {
  private OneOffCommands() {}

  /** Creates the job. Its container is prepared, and waits for {@link #start}. */
  public static Command<ServiceId> create(String name, RunRequest request) {
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            draft.state().serviceNamed(name).filter(Service::isOneOff).isPresent()
                ? renew(name).decide(draft, context)
                : References.service(draft.state(), request.service())
                    .then(
                        service ->
                            create(
                                name,
                                new OneOffSpec(draft.state(), service, request),
                                draft,
                                context)));
  }

  private static Verdict<ServiceId> create(
      String name, OneOffSpec job, Draft draft, DecisionContext context) {
    Service service = job.service();
    Optional<Rejection> refusal =
        job.contestedData()
            .map(
                data ->
                    Rejection.conflict(
                        "%s, and a second server could damage the data: give a command, or use waggle stack exec"
                            .formatted(data)))
            .or(() -> Features.require(draft, context, Feature.ONE_OFF));
    return Verdict.of(job.named(name), refusal)
        .then(
            spec ->
                ServiceCommands.create(
                    Cause.CREATE,
                    SpecCheck.validate(spec, false),
                    service.bookkeeping().registryAuth(),
                    draft,
                    context));
  }

  /** Tells {@code OneOffReaper} that the client is still there. It changes no object. */
  public static Command<ServiceId> renew(String name) {
    return Command.of(
        ServiceId::new,
        (draft, context) -> {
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
                .then(
                    job -> {
                      draft
                          .state()
                          .streamTasksOf(job)
                          .filter(
                              task ->
                                  task.id().value().equals(taskId)
                                      && task.desiredState() == TaskState.READY)
                          .forEach(
                              task ->
                                  draft.put(TaskStamps.desired(task, TaskState.COMPLETE, context)));
                      return Verdict.accepted(job);
                    }));
  }
}
