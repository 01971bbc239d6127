package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.OptimisticLock;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.model.validation.SpecValidator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A change of the few fields of a service that an operator may change. The leader merges it into
 * the spec that it has, so nothing else changes, the stored registry credentials included.
 *
 * @param image another tag or digest of the repository that the service has
 * @param force replaces the tasks, even if nothing else changes
 * @param version the version that the client read, for a conditional change
 * @param administrator whether the caller may restore any spec
 */
public record ServiceAdjustment(
    Optional<Long> replicas,
    Optional<String> image,
    boolean force,
    Optional<Long> version,
    boolean administrator) {
  /** The label by which {@code docker stack deploy} decides whether the image has changed. */
  static final String STACK_IMAGE = "com.docker.stack.image";

  /**
   * Returns the command that applies the change. A no-op keeps the previous spec.
   *
   * @param reference id, name or id prefix
   * @throws RejectedException 400 if no field is set or a value is invalid
   */
  public Command<ServiceId> command(String reference) {
    Optional<String> fault = fault();
    if (fault.isPresent()) {
      throw RejectedException.badParameter(fault.get());
    }
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            References.service(draft.state(), reference)
                .then(service -> change(draft, service, context)));
  }

  private Optional<String> fault() {
    if (replicas.isEmpty() && image.isEmpty() && !force) {
      return Optional.of("nothing to change: set Replicas, Image, Force or Rollback");
    }
    long count = replicas.orElse(0L);
    if (count < 0 || count > SpecValidator.MAX_REPLICAS) {
      return Optional.of("invalid Replicas: must be between 0 and " + SpecValidator.MAX_REPLICAS);
    }
    return image.isPresent() && ImageReference.repository(image.get()).isEmpty()
        ? Optional.of("invalid Image: write it as name:tag, with the name in lower case")
        : Optional.empty();
  }

  private Verdict<ServiceId> change(Draft draft, Service service, DecisionContext context) {
    Optional<Rejection> refusal =
        OptimisticLock.since(draft, service, "service " + service.name(), version)
            .or(() -> SpecWrite.justRolledBack(draft, service))
            .or(() -> oneOff(service))
            .or(() -> notReplicated(service))
            .or(() -> autoscaleConflict(service))
            .or(() -> otherRepository(service))
            .or(() ->
                administrator
                    ? Optional.empty()
                    : refuseOperator(draft.state(), service, replicas.orElse(0L)));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    ServiceSpec spec = withForcedUpdate(withImage(scaled(service.spec())));
    return spec.equals(service.spec())
        ? Verdict.accepted(service.id())
        : SpecWrite.of(Cause.ADJUST, draft, context, service, spec)
            .store()
            .then(id ->
                administrator
                    ? Verdict.accepted(id)
                    : ServiceRollback.checkFallback(draft, service))
            .then(_ -> DeferredJobs.resume(draft, context, service));
  }

  /** A new spec would stop the command half-way, and nothing would start it again. */
  private static Optional<Rejection> oneOff(Service service) {
    String why = " is a one-off run and cannot be changed: start another with \"waggle stack run\"";
    return service.isOneOff()
        ? Optional.of(Rejection.badParameter(service.name() + why))
        : Optional.empty();
  }

  private Optional<Rejection> notReplicated(Service service) {
    if (replicas.isEmpty() || service.spec().isReplicated()) {
      return Optional.empty();
    }
    return Optional.of(
        Rejection.badParameter(
            "invalid Replicas: only a replicated service can be scaled, and the mode of "
                + service.name()
                + " is "
                + service.spec().modeOrDefault().apiName()));
  }

  private Optional<Rejection> autoscaleConflict(Service service) {
    long current = service.spec().replicas();
    long count = replicas.orElse(0L);
    if (count == 0 || current == 0 || count == current) {
      return Optional.empty();
    }
    return service
        .policies()
        .autoscale()
        .map(policy -> "invalid Replicas: " + policy.explainReplicas(service.name(), current))
        .map(Rejection::badParameter);
  }

  /**
   * Refuses an operator what endangers data: a start after a reset, and further replicas of a
   * single writer, whose pin gives all the same files.
   */
  static Optional<Rejection> refuseOperator(ClusterState state, Service service, long count) {
    if (Stopped.isByReset(service.spec())) {
      return Optional.of(
          Rejection.forbidden(
              service.name()
                  + " was stopped, because its data was reset: ask an administrator to restore the data, and to start it"));
    }
    long current = Stopped.replicas(service.spec());
    long last =
        current > 0 ? current : service.previousSpec().map(ServiceSpec::replicas).orElse(0L);
    if (count <= 1 || last > 1 || !service.spec().isReplicated()) {
      return Optional.empty();
    }
    return VolumePins.of(state)
        .sharedByReplicas(service)
        .map(data ->
            Rejection.forbidden(
                "all replicas of %s would write to %s, and a second writer can corrupt it: ask an administrator to scale it"
                    .formatted(service.name(), data.kindAndName())));
  }

  private Optional<Rejection> otherRepository(Service service) {
    Optional<String> currentRepo = ImageReference.repository(service.spec().imageOrEmpty());
    if (image.isEmpty() || ImageReference.repository(image.get()).equals(currentRepo)) {
      return Optional.empty();
    }
    return Optional.of(
        Rejection.badParameter(
            "invalid Image: "
                + currentRepo
                    .map(name -> "it must be a tag or digest of " + name)
                    .orElse("this service names its image by id")
                + ". For another repository use \"docker service update --image\""));
  }

  private ServiceSpec scaled(ServiceSpec spec) {
    return replicas.filter(count -> count != spec.replicas()).map(spec::withReplicas).orElse(spec);
  }

  private ServiceSpec withImage(ServiceSpec spec) {
    if (image.isEmpty() || isSameImage(image.get(), spec.imageOrEmpty())) {
      return spec;
    }
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    boolean ofStack = labels.replace(STACK_IMAGE, image.get()) != null;
    TaskSpec task = spec.taskTemplateOrEmpty();
    return (ofStack ? spec.withLabels(labels) : spec)
        .withTaskTemplate(task.withContainerSpec(task.containerOrEmpty().withImage(image)));
  }

  /** An unchanged tag keeps its pinned digest, because forms send the image back without one. */
  private static boolean isSameImage(String wanted, String stored) {
    return ImageReference.hasDigest(wanted)
        ? wanted.equals(stored)
        : ImageReference.tag(wanted).equals(ImageReference.tag(stored));
  }

  private ServiceSpec withForcedUpdate(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return force
        ? spec.withTaskTemplate(task.withForceUpdate(Optional.of(task.forceUpdateOrZero() + 1)))
        : spec;
  }
}
