package dev.waggle.model.policy;

import dev.waggle.model.spec.service.ServiceSpec;

/** What a service's mode and policies mean for its local data. Derived, never stored. */
public record DataPolicy(ServiceSpec spec, Policies policies) {
  /** Reads the spec's labels. A stored service has its own policies, which may differ. */
  public static DataPolicy of(ServiceSpec spec) {
    return new DataPolicy(spec, Labels.policies(spec));
  }

  /** Whether its tasks follow the pinned data that they mount, whoever pinned it. */
  public boolean followsPins() {
    return policies.pinned() || (spec.isSingle() && mayBePinned());
  }

  /** Whether it opts out. A rollback may leave a service pinned in spite of its label. */
  public boolean ignoresPins() {
    return policies.volumeRules().perNode() && !policies.pinned();
  }

  /** Whether a deploy may pin it to data that is pinned already, or that another service mounts. */
  public boolean mayJoinPin() {
    return (spec.isReplicated() || spec.isSingle()) && !policies.volumeRules().perNode();
  }

  /** Whether a deploy may pin it for the sake of its own data. */
  public boolean mayBePinned() {
    return mayJoinPin() && policies.autoscale().isEmpty();
  }

  /**
   * Whether a slot's next task inherits its anonymous volumes.
   *
   * @param byDefault the result if the label is absent; a slot's pins must survive a rollback, or a
   *     client that drops the label
   */
  public boolean keepsAnonymous(boolean byDefault) {
    return !ignoresPins() && policies.volumeRules().keepsAnonymous().orElse(byDefault);
  }

  /**
   * Whether its tasks inherit their anonymous volumes, caches aside, without a label. A global
   * service has one task on each node, and database servers never share data. Other replicas with
   * start-first would have to overlap on a volume, and a job is meant to begin anew.
   */
  public boolean keepsDataByDefault() {
    return !ignoresPins()
        && policies.volumeRules().keepsAnonymous().isEmpty()
        && (spec.isGlobal()
            || (maxTasks() > 1 && DatabaseServer.hasImage(spec.taskTemplateOrEmpty())));
  }

  /** Whether a deployed service's next task inherits the anonymous volume at this path. */
  public boolean keepsAnonymousAt(String target) {
    return keepsAnonymous(false) || (keepsDataByDefault() && !AnonymousVolumes.isCache(target));
  }

  /** The most tasks that may serve at once. A job is no server. */
  public long maxTasks() {
    if (!spec.isReplicated()) {
      return spec.isJob() ? 0 : Long.MAX_VALUE;
    }
    long replicas = Stopped.replicas(spec);
    return replicas == 0 ? 0 : policies.autoscale().map(Autoscale::max).orElse(replicas);
  }

  public boolean pinsAnonymous() {
    return followsPins() && keepsAnonymous(false) && !policies.volumeRules().sharesAnonymous();
  }
}
