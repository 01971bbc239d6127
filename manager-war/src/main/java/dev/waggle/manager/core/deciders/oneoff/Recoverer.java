package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.Recovery.Step;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.SpecNormalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Restores the data of lost nodes, and starts each service when all of its data is back. It needs
 * no client. The round that sees a restore succeed also stores that, so none runs over served data.
 */
public final class Recoverer implements Decider {
  private static final long NEVER = Long.MAX_VALUE;

  private long nextMillis = NEVER;

  @Override
  public void decide(Draft draft, DecisionContext context) {

    nextMillis = NEVER;
    List<Recovery> all = Recoveries.all(draft.state());
    if (!all.stream().allMatch(Recovery::isDone)) {
      draft.byPolicy(
          Label.VOLUMES,
          () ->
              Recoveries.store(
                  draft,
                  all.stream().map(one -> new Pass(draft, context, one).advance()).toList()));
      if (!all.equals(Recoveries.all(draft.state()))) {
        // The orchestrator comes later, and a new run's task waits for its start.
        nextMillis = context.clusterMillis() + 1;
      }
    }
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  private record Pass(Draft draft, DecisionContext context, Recovery recovery) {

    Recovery advance() {
      List<Restore> restores = new ArrayList<>();
      recovery.restores().forEach(one -> restores.add(advance(one, restores)));
      Recovery next = recovery.withRestores(restores);
      return next.withData(next.data().stream().map(data -> release(next, data)).toList());
    }

    private Restore advance(Restore restore, List<Restore> earlier) {
      if (restore.step() == Step.RESTORED || restore.step() == Step.MANUAL) {
        return restore;
      }
      Optional<Service> run = restore.run().flatMap(draft.state()::serviceNamed);
      List<Task> tasks = run.map(one -> draft.state().tasksOf(one.id())).orElse(List.of());
      // A command that the swarm has stopped may exit with 0, although its work is not done.
      if (tasks.stream()
          .anyMatch(task -> task.state() == TaskState.COMPLETE && DesiredState.isWanted(task))) {
        if (restore.server().filter(recovery.keptStopped()::contains).isPresent()) {
          change(restore.server().orElseThrow(), Stopped::stop);
        }
        return restore.withStep(Step.RESTORED);
      }
      Optional<String> use = new DataInUse(draft.state(), recovery, restore).reason();
      if (use.isPresent()) {
        run.ifPresent(draft::remove);
        return restore.at(Step.MANUAL, use.get());
      }
      try {
        return switch (restore.step()) {
          case QUEUED -> startServer(restore, earlier);
          case STARTING -> startRun(restore);
          case RUNNING -> watch(restore, run.isPresent(), tasks);
          case FAILED, RESTORED, MANUAL -> restore;
        };
      } catch (RejectedException refused) {
        return fail(restore, refused.rejection().reason());
      }
    }

    private Restore startServer(Restore restore, List<Restore> earlier) {
      for (Restore other : earlier) {
        boolean comesFirst =
            !Collections.disjoint(other.data(), restore.data())
                || (other.server().isEmpty()
                    && recovery.stoppedFor(other).anyMatch(restore.server().orElse("")::equals));
        if (comesFirst && other.step() != Step.RESTORED) {
          return other.step().isActive()
              ? restore
              : restore.at(Step.FAILED, "it needs the restore by " + other.job().service());
        }
      }
      restore.server().ifPresent(name -> change(name, Pass::running));
      return restore.withStep(Step.STARTING);
    }

    private static ServiceSpec running(ServiceSpec spec) {
      ServiceSpec started = Stopped.start(spec);
      return started.isReplicated() ? started.withReplicas(1) : started;
    }

    private Restore startRun(Restore restore) {
      ClusterState state = draft.state();
      if (restore.server().isPresent()) {
        Service server = require(restore.server().get());
        if (Stopped.is(server.spec())) {
          return fail(restore, "somebody has stopped " + server.name());
        }
        if (state
            .streamTasksOf(server.id())
            .noneMatch(task -> Unavailability.isAvailable(state, task))) {
          return restore;
        }
      }
      // A task that is still stopping may write.
      if (recovery
          .stoppedFor(restore)
          .flatMap(name -> state.serviceNamed(name).stream())
          .filter(one -> Stopped.is(one.spec()))
          .flatMap(one -> state.streamTasksOf(one.id()))
          .anyMatch(task -> VolumePins.boundTo(state, task).isPresent())) {
        return restore;
      }
      Service job = require(restore.job().service());
      String name = OneOff.name(job.name(), context.freshId());
      ServiceSpec spec =
          OneOffSpec.detached(state, TaskFactory.started(job), name, restore.command());
      Optional<String> writers = FilesRestore.refusal(state, spec);
      if (writers.isPresent()) {
        return fail(restore, writers.get().replaceAll("\\s+", " "));
      }
      SpecWrite.ofNew(
              Cause.CREATE,
              draft,
              context,
              SpecNormalizer.service(spec, () -> ""),
              job.bookkeeping().registryAuth())
          .store()
          .orThrow();
      return restore.withStep(Step.RUNNING).withRun(Optional.of(name));
    }

    private Restore watch(Restore restore, boolean exists, List<Task> tasks) {
      if (!exists) {
        return fail(restore, "its run was removed");
      }
      for (Task task : tasks) {
        if (task.state().isTerminal() || !DesiredState.isWanted(task)) {
          return fail(restore, task.status().err().orElse("its run was stopped"));
        }
      }
      tasks.stream()
          .filter(task -> task.desiredState() == TaskState.READY)
          .forEach(task -> {
            draft.put(TaskTransitions.desired(task, TaskState.COMPLETE, context));
            task.serviceId().ifPresent(draft::markWritten); // ends the lease of a run that waits
          });
      return restore;
    }

    /** A database that outsiders reach must not go on serving its empty data. */
    private Restore fail(Restore restore, String why) {
      restore
          .server()
          .filter(name -> recovery.stoppedFor(restore).anyMatch(name::equals))
          .ifPresent(name -> change(name, spec -> Stopped.stopForReset(spec, restore.data())));
      return restore.at(Step.FAILED, why);
    }

    private Recovery.Data release(Recovery now, Recovery.Data data) {
      if (data.back()
          || now.restoresOf(data.name()).stream().anyMatch(one -> one.step() != Step.RESTORED)) {
        return data;
      }
      for (String name : data.stopped()) {
        change(name, spec -> Stopped.release(spec, data.name(), now.keptStopped().contains(name)));
      }
      return data.asBack();
    }

    private Service require(String name) {
      return draft
          .state()
          .serviceNamed(name)
          .orElseThrow(() -> new RejectedException(Rejection.notFound("service", name)));
    }

    /** A service whose start is refused stays stopped, and the client says so. */
    private void change(String name, UnaryOperator<ServiceSpec> edit) {
      Service service = draft.state().serviceNamed(name).orElse(null);
      if (service == null) {
        return;
      }
      ServiceSpec edited = edit.apply(service.spec());
      if (!edited.equals(service.spec())) {
        SpecWrite.of(Cause.STOP_OR_START, draft, context, service, edited).store();
        if (!Stopped.is(edited)) {
          // A deploy defers the migrations of what is stopped.
          Stack.migrationsOf(draft.state(), service)
              .map(Service::name)
              .forEach(job ->
                  change(job, spec -> Stopped.isDeferred(spec) ? Stopped.start(spec) : spec));
        }
        // No further write is coming, so no service needs to wait for one.
        draft.state().services().stream()
            .filter(one -> one.stack().equals(service.stack()) && !one.isOneOff())
            .forEach(one -> draft.markWritten(one.id()));
      }
    }
  }
}
