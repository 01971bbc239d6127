package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.commands.stackvalues.ValueCommands;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.PayloadSize;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.OptimisticLock;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Replaces a secret or config. A new object takes over the name, and the old one keeps its id and
 * data. So the data of an id never changes, and a rollback restores the old data.
 */
record PayloadReplacer<I, T extends StoredObject & PayloadObject<T>>(PayloadKind<I, T> kind) {

  private static final String REPLACE = "replace";

  /** Whether the spec has the label that lets Docker's create and update replace the data. */
  static boolean isEnabledBy(PayloadSpec spec) {
    return REPLACE.equals(spec.labelsOrEmpty().get(Label.ON_CHANGE.key()));
  }

  /**
   * Replaces the data, with or without the on-change label, and updates the services that use it.
   *
   * @param version the version that the client read, for a conditional change
   * @param factory builds a copy of the stored object with the new data, or rejects it
   */
  Command<Replaced> command(
      String reference,
      Optional<Long> version,
      BiFunction<T, DecisionContext, Verdict<T>> factory) {
    return Command.of(
        Replaced::parse,
        (draft, context) ->
            kind.resolve()
                .apply(draft.state(), reference)
                .then(stored -> requireCurrent(draft, stored, version))
                .then(stored ->
                    factory
                        .apply(stored, context)
                        .then(next -> replaceInServices(draft, stored, next, context))));
  }

  private Verdict<T> requireCurrent(Draft draft, T stored, Optional<Long> version) {
    return refuseSuperseded(stored)
        .or(() ->
            OptimisticLock.since(draft, stored, kind.typeName() + " " + stored.name(), version))
        .map(Verdict::<T>refused)
        .orElseGet(() -> Verdict.accepted(stored));
  }

  /** Rejects changes to a superseded object, which is kept only for its remaining users. */
  Optional<Rejection> refuseSuperseded(T stored) {
    if (stored.bookkeeping().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Rejection.conflict(
            "%s %s has been replaced: the name %s has a newer id"
                .formatted(kind.typeName(), stored.key(), stored.name())));
  }

  /**
   * Replaces the object, and its id in every service's spec. This does not start a job's run. If
   * the data is the same, only the services that have older data are updated, as after a rollback.
   */
  Verdict<Replaced> replaceInServices(Draft draft, T stored, T next, DecisionContext context) {
    boolean same = stored.spec().hasContentOf(next.spec());
    List<T> versions =
        kind.versions(draft.state(), stored).stream()
            .filter(version -> !same || version.isSuperseded())
            .toList();
    Set<String> ids = versions.stream().map(StoredObject::key).collect(Collectors.toSet());
    List<Service> users = kind.usersOf(draft.state(), versions);
    Optional<Rejection> refusal =
        users.stream()
            .flatMap(user ->
                SpecWrite.justRolledBack(draft, user).or(() -> refuseInUpdate(user)).stream())
            .findFirst();
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    String id = (same ? stored : next).key();
    Verdict<?> written =
        same
            ? relabel(draft, stored, next.spec().labelsOrEmpty(), context)
            : supersede(draft, stored, next, context);
    return written.then(_ -> {
      if (!same && next.spec() instanceof SecretSpec secret) {
        ValueCommands.followSecret(draft, context, secret);
      }
      for (Service service : users) {
        ServiceSpec spec = PayloadReferences.replaceIds(service.spec(), ids, id);
        SpecWrite.of(Cause.REPLACE_SECRET, draft, context, service, spec).store().orThrow();
      }
      return Verdict.accepted(new Replaced(id, !same || !users.isEmpty()));
    });
  }

  Verdict<Replaced> relabel(
      Draft draft, T stored, Map<String, String> labels, DecisionContext context) {
    T changed = stored.withLabels(labels, context.wallClock());
    Optional<Rejection> refusal =
        PayloadRules.overSizeLimit(draft.state(), PayloadSize.of(changed) - PayloadSize.of(stored))
            .or(() -> kind.admit(draft, Optional.of(stored), changed));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    if (!labels.equals(stored.spec().labelsOrEmpty())) {
      draft.put(changed);
    }
    return Verdict.accepted(new Replaced(stored.key(), false));
  }

  /**
   * Rejects a replacement during an update: it would resume a paused update, and make its unproven
   * spec the rollback target. A rollback does not block, so the user always has a way out.
   */
  private static Optional<Rejection> refuseInUpdate(Service service) {
    UpdateState state = service.updateStatus().map(UpdateStatus::state).orElse(null);
    if (service.spec().isJob() || (state != UpdateState.UPDATING && state != UpdateState.PAUSED)) {
      return Optional.empty();
    }
    return Optional.of(
        Rejection.conflict(
            "the update of service "
                + service.name()
                + (state == UpdateState.PAUSED
                    ? " is paused: fix it"
                    : " is under way: wait for it")
                + " or roll it back, then replace again"));
  }

  /** Replaces the object and touches no service. */
  Verdict<I> supersede(Draft draft, T stored, T next, DecisionContext context) {
    Optional<Rejection> refusal =
        PayloadRules.overSizeLimit(
                draft.state(),
                draft.state().find(ObjectRef.of(next)).isPresent() ? 0 : PayloadSize.of(next))
            .or(() -> kind.admit(draft, Optional.of(stored), next));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    draft.put(stored.supersededBy(next.key(), context.wallClock()));
    draft.put(next);
    return Verdict.accepted(kind.idOf(next));
  }

  /** Turns a violation in the new data into a rejection that names the field. */
  static <T> Verdict<T> checked(Optional<Violation> fault, T next) {
    return fault
        .map(found -> Verdict.<T>refused(Rejection.badParameter("invalid Data: " + found.text())))
        .orElseGet(() -> Verdict.accepted(next));
  }
}
