package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.policy.Holds;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.deciders.update.SpecChange;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/** The writes of one service within a stack's deploy or rollback. Its spec has all ids. */
public final class StackService {
  private StackService() {}

  /** Creates or updates it, with the credentials that it has for its image's registry. */
  public static Verdict<ServiceId> forward(Draft draft, ServiceSpec spec, DecisionContext context) {
    return draft
        .state()
        .serviceNamed(spec.nameOrEmpty())
        .map(
            old ->
                ServiceCommands.update(
                    old.key(),
                    new ServiceUpdate(
                        old.version().index(),
                        spec,
                        Optional.empty(),
                        ServiceUpdate.AuthFrom.SAME_REGISTRY)))
        .orElseGet(() -> ServiceCommands.create(spec, Optional.empty()))
        .decide(draft, context);
  }

  /** The same at the pace of its rollback config, without waiting for dependencies. No job runs. */
  public static Verdict<ServiceId> back(Draft draft, ServiceSpec spec, DecisionContext context) {
    Optional<Service> before = draft.state().serviceNamed(spec.nameOrEmpty());
    Verdict<ServiceId> verdict =
        before.isPresent()
            ? forward(draft, spec, context)
            : ServiceCommands.create(spec, siblingsLogin(draft.base(), spec))
                .decide(draft, context);
    return verdict.then(
        id -> {
          Service sent = draft.state().services().get(id).orElseThrow();
          Service written = before.map(old -> SpecChange.stillPinned(old, sent)).orElse(sent);
          draft.put(written);
          if (written.spec().isJob() && written.cron().isEmpty()) {
            closeRun(
                draft,
                before.map(old -> written.withJobStatus(old.jobStatus())).orElse(written),
                context);
          } else if (before.isPresent() && !written.spec().isJob()) {
            Service back = SpecChange.asRollback(before.get(), written, context);
            draft.put(Holds.written(draft, before, back, true, context));
          }
          return Verdict.accepted(id);
        });
  }

  /** No further task of the job starts. One that runs may finish: it may be a migration. */
  public static void closeRun(Draft draft, Service job, DecisionContext context) {
    draft.put(
        job.withoutUpdateStatus()
            .withPolicyState(kept -> kept.withRunClosed(true).withHold(Optional.empty())));
    draft.state().tasksOf(job.id()).stream()
        .filter(task -> task.state().isBefore(TaskState.STARTING))
        .forEach(task -> draft.put(Stamps.desired(task, TaskState.SHUTDOWN, context)));
  }

  /** A service that was removed has lost its own. */
  private static Optional<String> siblingsLogin(ClusterState state, ServiceSpec spec) {
    return state.servicesOfStack(spec.labelsOrEmpty().getOrDefault(Labels.STACK, "")).stream()
        .flatMap(sibling -> RegistryLogin.forRegistryOf(sibling, spec).stream())
        .findFirst();
  }

  /** Tries a failed service again. One that is held forgets the failures of its dependencies. */
  public static void retry(Draft draft, Service service, DecisionContext context) {
    if (service.hold().isPresent()) {
      draft.put(
          service
              .withoutUpdateStatus()
              .withPolicyState(
                  kept ->
                      kept.withHold(
                          kept.hold()
                              .map(hold -> hold.withWrittenAtMillis(context.clusterMillis())))));
    } else {
      UpdateRetry.begin(draft, service, context);
    }
  }
}
