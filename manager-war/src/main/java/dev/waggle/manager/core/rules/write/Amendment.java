package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Adds to a service what its running tasks have already, or need only when they are replaced. That
 * is no release: the earlier specs get it too, so no task is outdated, and no rollback loses it.
 */
public final class Amendment {
  private Amendment() {}

  /** Does nothing if the swarm could not apply the resulting policies. */
  public static void store(Draft draft, Service service, UnaryOperator<ServiceSpec> add) {
    ServiceSpec spec = add.apply(service.spec());
    Policies policies = amended(service.policies(), spec);
    if (spec.equals(service.spec())
        || PolicyAdmission.hasInactivePolicies(service)
        || PolicyAdmission.conflict(draft.state(), service, spec, policies).isPresent()) {
      return;
    }
    Service next =
        service
            .withSpec(spec)
            .withPreviousSpec(service.previousSpec().map(add))
            .withLastGood(service.lastGood().map(good -> amended(good, add.apply(good.spec()))))
            .withPolicyState(state -> state.withPolicies(policies));
    draft.put(next);
    for (RetainedSpec kept : draft.state().retainedSpecs().values()) {
      if (kept.serviceId().equals(service.id())) {
        ServiceSpec own =
            add.apply(spec.withLabels(kept.serviceLabels()).withTaskTemplate(kept.taskTemplate()));
        draft.put(
            kept.withServiceLabels(own.labelsOrEmpty())
                .withTaskTemplate(own.taskTemplateOrEmpty())
                .withPolicies(
                    Optional.of(amended(kept.policiesOrNone(), own))
                        .filter(all -> !all.isEmpty())));
      }
    }
  }

  private static Release amended(Release good, ServiceSpec spec) {
    return new Release(
        spec, good.specVersion(), good.registryAuth(), amended(good.policies(), spec));
  }

  private static Policies amended(Policies old, ServiceSpec spec) {
    Policies next = Labels.policies(spec);
    return next.withPinned(next.pinned() || old.pinned());
  }
}
