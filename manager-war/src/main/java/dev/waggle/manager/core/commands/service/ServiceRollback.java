package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.orchestrator.SpecEquivalence;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.OptimisticLock;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.ImageReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A rollback request without a spec. The operator role may only undo changes that it could make.
 * Otherwise a rollback would bring back a mount, a capability or a password that an administrator
 * took away.
 *
 * @param version the version that the client read, for a conditional change
 * @param administrator whether the caller may restore any spec
 */
public record ServiceRollback(Optional<Long> version, boolean administrator) {

  /** Returns the command that rolls the service back, at the pace of its rollback config. */
  public Command<ServiceId> command(String reference) {
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            References.service(draft.state(), reference)
                .then(service -> rollBack(draft, service, context)));
  }

  private Verdict<ServiceId> rollBack(Draft draft, Service service, DecisionContext context) {
    // Always check the version: after a change in this round, "previous" would be ambiguous.
    Optional<Long> readVersion = version.or(() -> Optional.of(service.version().index()));
    Optional<Rejection> conflict =
        OptimisticLock.since(draft, service, "service " + service.name(), readVersion);
    if (conflict.isPresent()) {
      return Verdict.refused(conflict.get());
    } else if (service.previousSpec().isEmpty()) {
      return invalid("service " + service.name() + " has no previous spec");
    } else if (!administrator && !mayOperatorRollBack(service)) {
      return Verdict.refused(needsAdministrator(service));
    }
    Optional<Rejection> refusal =
        ServiceAdjustment.refuseOperator(
            draft.state(), service, service.previousSpec().orElseThrow().replicas());
    if (!administrator && refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    // Only an administrator may change the credentials.
    Optional<String> auth =
        administrator ? RegistryLogin.forPrevious(service) : service.bookkeeping().registryAuth();
    Verdict<ServiceId> verdict =
        SpecWrite.ofPrevious(Cause.ROLLBACK, draft, context, service, auth).store();
    return verdict
        .refusal()
        .map(why -> invalid(why.reason()))
        .orElse(verdict)
        .then(id -> administrator ? Verdict.accepted(id) : checkFallback(draft, service));
  }

  /**
   * Refuses an operator's release if its failure would bring back a spec that only an administrator
   * may restore. Call it after the write, which chooses the specs to fall back on.
   */
  static Verdict<ServiceId> checkFallback(Draft draft, Service before) {
    Service after = draft.state().services().get(before.id()).orElseThrow();
    boolean isAllowed =
        TaskStaleness.isSameRelease(before, after)
            || Stream.concat(
                    after.lastGood().map(Release::spec).stream(), after.previousSpec().stream())
                .allMatch(fallback -> mayOperatorRestore(fallback, after.spec()));
    return isAllowed
        ? Verdict.accepted(after.id())
        : Verdict.refused(
            Rejection.forbidden(
                "an administrator's update of "
                    + after.name()
                    + " has not run successfully yet: try again when it has, or ask an administrator"));
  }

  /** Whether the previous spec differs only in replicas, restarts, and the tag of the image. */
  public static boolean mayOperatorRollBack(Service service) {
    return service
        .previousSpec()
        .filter(previous -> mayOperatorRestore(previous, service.spec()))
        .isPresent();
  }

  private static boolean mayOperatorRestore(ServiceSpec old, ServiceSpec current) {
    return isSameRepository(old, current) && isSameOtherwise(old, current);
  }

  private static boolean isSameRepository(ServiceSpec one, ServiceSpec other) {
    String image = one.imageOrEmpty();
    String otherImage = other.imageOrEmpty();
    Optional<String> repository = ImageReference.repository(image);
    return image.equals(otherImage)
        || (repository.isPresent() && repository.equals(ImageReference.repository(otherImage)));
  }

  private static boolean isSameOtherwise(ServiceSpec one, ServiceSpec other) {
    return SpecEquivalence.sameButForPlacement(task(one), task(other))
        && placement(one).equals(placement(other))
        && SpecEquivalence.same(one.endpointSpec(), other.endpointSpec())
        && otherFields(one).equals(otherFields(other));
  }

  private static TaskSpec task(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return task.withForceUpdate(Optional.empty())
        .withContainerSpec(task.containerSpec().map(one -> one.withImage(Optional.empty())));
  }

  /** Returns the placement without its platforms, which the Docker CLI copies from the image. */
  private static Placement placement(ServiceSpec spec) {
    Placement placement = spec.taskTemplateOrEmpty().placement().orElse(Placement.ANYWHERE);
    return placement
        .withConstraints(placement.constraintsOrEmpty())
        .withPreferences(placement.preferencesOrEmpty())
        .withMaxReplicas(placement.maxReplicasOrZero())
        .withPlatforms(List.of());
  }

  private static ServiceSpec otherFields(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.remove(ServiceAdjustment.STACK_IMAGE);
    return (spec.isReplicated() ? spec.withReplicas(0) : spec)
        .withLabels(labels)
        .withTaskTemplate(Optional.empty())
        .withEndpointSpec(Optional.empty());
  }

  private static Verdict<ServiceId> invalid(String why) {
    return Verdict.refused(Rejection.badParameter("invalid Rollback: " + why));
  }

  private static Rejection needsAdministrator(Service service) {
    return Rejection.forbidden(
        "the previous spec of "
            + service.name()
            + " differs in more than replicas and image tag: ask an administrator to roll it back");
  }
}
