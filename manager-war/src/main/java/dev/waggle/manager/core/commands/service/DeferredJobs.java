package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The migrations that a deploy defers while their services are stopped. */
public final class DeferredJobs {
  private DeferredJobs() {}

  /** A job belongs to the services that wait for it, or else to those with its image, or to all. */
  public static List<ServiceSpec> owners(ServiceSpec job, List<ServiceSpec> specs) {
    return Stream.<Predicate<ServiceSpec>>of(
            spec -> waitsFor(spec, job.nameOrEmpty(), specs, new HashSet<>()),
            spec -> spec.imageOrEmpty().equals(job.imageOrEmpty()),
            _ -> true)
        .map(owns -> specs.stream().filter(spec -> !spec.isJob()).filter(owns).toList())
        .filter(owners -> !owners.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static boolean waitsFor(
      ServiceSpec spec, String job, List<ServiceSpec> specs, Set<String> seen) {
    List<String> needed = Labels.policies(spec).dependsOn();
    return needed.contains(job)
        || specs.stream()
            .filter(next -> needed.contains(next.nameOrEmpty()) && seen.add(next.nameOrEmpty()))
            .anyMatch(next -> waitsFor(next, job, specs, seen));
  }

  /**
   * Starts them once a client has scaled their last stopped service up, which would wait for ever.
   * Another image comes with another migration.
   */
  static Verdict<ServiceId> resume(Draft draft, DecisionContext context, Service before) {
    if (!Stopped.isByHand(before.spec()) || before.stack().isEmpty()) {
      return Verdict.accepted(before.id());
    }
    List<Service> all = new Stack(draft.state(), before.stack().orElseThrow()).services();
    for (Service job : all.stream().filter(one -> Stopped.isDeferred(one.spec())).toList()) {
      List<ServiceSpec> owners = owners(job.spec(), all.stream().map(Service::spec).toList());
      if (owners.stream().noneMatch(Stopped::is)
          && owners.stream()
              .filter(owner -> owner.nameOrEmpty().equals(before.name()))
              .anyMatch(owner -> owner.imageOrEmpty().equals(before.spec().imageOrEmpty()))) {
        SpecWrite.of(Cause.STOP_OR_START, draft, context, job, Stopped.start(job.spec()))
            .store()
            .orThrow();
      }
    }
    return Verdict.accepted(before.id());
  }
}
