package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Stops, starts or restarts services of a stack. None of it is drift, or makes a revision. */
public enum StackSwitch {
  STOP,
  /**
   * Also starts the stopped services that they depend on. A job that is named runs again. What a
   * reset has stopped starts only if it is named.
   */
  START,
  /** As {@link #START}, and replaces the tasks that run, at the pace of an update. */
  RESTART;

  /** The result has the services to wait for, with spaces between them. */
  public Command<String> command(String stack, ServiceNames request) {
    return Command.of(
        Function.identity(),
        (draft, context) -> {
          Stack stored = Stack.existing(draft.state(), stack).orThrow();
          Stack before = new ScaledToZero(draft, context, stored).stopAllBut(Set.of());
          return Verdict.accepted(apply(draft, context, before, request.services()));
        });
  }

  private String apply(Draft draft, DecisionContext context, Stack stack, List<String> named) {
    Map<String, Service> chosen = new TreeMap<>();
    ResetStops reset = new ResetStops(stack, this == START ? named : List.of());
    List<Service> asked =
        named.isEmpty() ? stack.services() : named.stream().map(one -> find(stack, one)).toList();
    for (Service service : asked) {
      Optional<Service> kept = this == STOP ? Optional.empty() : reset.blockerOf(service);
      if (kept.isPresent() && (!named.isEmpty() || asked.stream().allMatch(reset::blocks))) {
        List<Service> blockers =
            asked.stream().flatMap(one -> reset.blockerOf(one).stream()).distinct().toList();
        throw RejectedException.badParameter(
            Recoveries.advice(stack.state(), blockers)
                .orElse(
                    Stopped.resetAdvice(
                        stack.name(), blockers.stream().map(Service::name).toList())));
      }
      if (kept.isEmpty() && !service.isOneOff()) {
        chosen.put(service.name(), service);
        if (this != STOP) {
          addStoppedDependencies(stack, service, chosen);
        }
      }
    }
    KeptStops stops = KeptStops.of(stack, List.of(), chosen::containsKey);
    stack.services().stream()
        .filter(job -> this != STOP && Stopped.isDeferred(job.spec()))
        .filter(job -> !stops.defers(job.spec()) && !reset.blocks(job))
        .forEach(job -> chosen.put(job.name(), job));
    for (Service service : List.copyOf(chosen.values())) {
      boolean isNamed = named.contains(service.name());
      boolean isComplete =
          service.isUnscheduledJob()
              && StackReport.rollout(stack, service).progress().state() == Rollout.CONVERGED;
      if (this == STOP || Stopped.is(service.spec())) {
        ServiceSpec spec =
            this == STOP ? Stopped.stop(service.spec()) : Stopped.start(service.spec());
        boolean isInRun = service.cron().flatMap(CronState::run).isPresent();
        if ((isInRun || !spec.equals(service.spec())) && !(this == STOP && isComplete)) {
          SpecWrite.of(Cause.STOP_OR_START, draft, context, service, spec).store().orThrow();
        }
      } else if (service.spec().isJob()
          ? isNamed && service.isUnscheduledJob() && hasEnded(stack, service)
          : this == RESTART || hasGivenUp(stack, service)) {
        new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), true)
            .command(service.key())
            .decide(draft, context)
            .orThrow();
      } else if (!isNamed && isOthersTrouble(stack, service)) {
        chosen.remove(service.name());
      }
    }
    // No further write is coming, so no service needs to wait for one.
    stack.services().forEach(service -> draft.markWritten(service.id()));
    return String.join(" ", chosen.keySet());
  }

  /** Also those behind a dependency that is not stopped, such as a migration that is complete. */
  private static void addStoppedDependencies(
      Stack stack, Service service, Map<String, Service> chosen) {
    for (Service one : stack.withDependencies(service.name())) {
      if (Stopped.is(one.spec())) {
        chosen.put(one.name(), one);
        one.policies().dependsOn().stream()
            .flatMap(name -> stack.service(name).stream())
            .forEach(needed -> requireReplicas(one, needed));
      }
    }
  }

  private static void requireReplicas(Service service, Service needed) {
    ServiceSpec spec = Stopped.start(needed.spec());
    if (spec.isScaledToZero()) {
      throw RejectedException.badParameter(
          "%s would wait for %s, which was scaled to 0: scale that up"
              .formatted(service.name(), needed.name()));
    }
  }

  /** A service that is merely not up yet is awaited, because a start may be repeated. */
  private static boolean isOthersTrouble(Stack stack, Service service) {
    Diagnosis diagnosis = new Diagnosis(stack.state(), service);
    return diagnosis.health().isProblem()
        || (diagnosis.hasPendingSpec()
            && stack.newest().isPresent()
            && RolloutScope.of(stack).awaits(service.name()));
  }

  private static boolean hasEnded(Stack stack, Service job) {
    return StackReport.rollout(stack, job).progress().state() != Rollout.PROGRESSING;
  }

  /** As under Compose, a start runs a container again that has ended for good. */
  private static boolean hasGivenUp(Stack stack, Service service) {
    List<Task> tasks = stack.state().tasksOf(service.id());
    return !tasks.isEmpty() && tasks.stream().allMatch(task -> task.state().isTerminal());
  }

  private static Service find(Stack stack, String name) {
    return stack
        .service(name)
        .orElseThrow(
            () -> new RejectedException(Rejection.notFound("service", Printable.cut(name, 63))));
  }
}
