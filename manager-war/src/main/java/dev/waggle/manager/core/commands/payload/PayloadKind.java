package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.manager.core.state.PayloadSize;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.PayloadSpec;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The command logic shared by secrets and configs, which are both called payloads.
 *
 * @param typeName "secret" or "config", for messages
 * @param id parses an id
 * @param resolve resolves a client's reference
 * @param named finds the payload with a name, ignoring case
 * @param superseded lists the payloads whose name a newer one has taken over
 * @param users lists the services whose spec uses a payload
 */
record PayloadKind<I, T extends StoredObject & PayloadObject<T>>(
    String typeName,
    Function<String, I> id,
    BiFunction<ClusterState, String, Verdict<T>> resolve,
    BiFunction<ClusterState, String, Optional<T>> named,
    Function<ClusterState, List<T>> superseded,
    BiFunction<ClusterState, I, List<Service>> users) {

  /** Stores a new payload. Replaces one of the same name if both have the on-change label. */
  Verdict<I> create(Draft draft, T created, DecisionContext context) {
    Optional<T> existing = named.apply(draft.state(), created.name());
    Optional<Rejection> fault = labelFault(created.spec(), existing);
    if (fault.isPresent()) {
      return Verdict.refused(fault.get());
    }
    if (existing.isPresent()) {
      T stored = existing.get();
      boolean replaces =
          stored.name().equals(created.name())
              && PayloadReplacer.isEnabledBy(stored.spec())
              && PayloadReplacer.isEnabledBy(created.spec());
      return replaces
          ? replacer()
              .replaceInServices(draft, stored, created, context)
              .then(replaced -> Verdict.accepted(id.apply(replaced.id())))
          : Verdict.refused(PayloadRules.nameTaken(typeName, created.name()));
    }
    Optional<Rejection> refusal =
        PayloadRules.overSizeLimit(draft.state(), PayloadSize.of(created))
            .or(() -> admit(draft, existing, created));
    return refusal.isPresent() ? Verdict.refused(refusal.get()) : put(draft, created);
  }

  private Optional<Rejection> labelFault(PayloadSpec sent, Optional<T> stored) {
    return SpecFaults.newLabelFault(
        Labels.faults(sent), () -> stored.map(old -> Labels.faults(old.spec())).orElse(List.of()));
  }

  /** Checks the final object of a write, since a request may carry only labels or only data. */
  Optional<Rejection> admit(Draft draft, Optional<T> stored, T next) {
    return labelFault(next.spec(), stored)
        .or(() ->
            RegistrySecrets.refusal(draft.state(), stored.map(PayloadObject::spec), next.spec()))
        .or(() ->
            next.spec().driverName().isEmpty()
                ? Optional.empty()
                : neededByVolume(draft.state(), next.name()));
  }

  /** Rejects a driver for a secret that a volume uses: drivers give values only to tasks. */
  private static Optional<Rejection> neededByVolume(ClusterState state, String secret) {
    return state.volumes().stream()
        .filter(volume ->
            volume.bookkeeping().secrets().values().stream().anyMatch(secret::equalsIgnoreCase))
        .findFirst()
        .map(volume ->
            Rejection.invalidArgument(
                "volume "
                    + volume.name()
                    + " uses secret "
                    + secret
                    + ": create it without a driver"));
  }

  PayloadReplacer<I, T> replacer() {
    return new PayloadReplacer<>(this);
  }

  /**
   * Updates the labels; the rest of the spec must be unchanged. With the on-change label, different
   * data creates a new object. Services are not updated: {@code stack deploy} sends the new id
   * next, with the rest of the spec, so that one rollback restores both.
   *
   * @param factory builds a new object from the sent spec, or rejects it
   */
  Command<I> update(
      String reference,
      long version,
      PayloadSpec sent,
      Function<DecisionContext, Verdict<T>> factory) {

    return Command.of(
        id,
        (draft, context) ->
            resolve
                .apply(draft.state(), reference)
                .then(stored ->
                    labelFault(sent, Optional.of(stored))
                        .map(Verdict::<T>refused)
                        .orElse(Verdict.accepted(stored)))
                .then(stored ->
                    asksForReplacement(stored, sent)
                        ? factory
                            .apply(context)
                            .then(next -> replace(draft, stored, version, next, context))
                        : relabel(draft, stored, version, sent, context)));
  }

  private boolean asksForReplacement(T stored, PayloadSpec sent) {
    return PayloadReplacer.isEnabledBy(sent)
        && stored.name().equals(sent.nameOrEmpty())
        && (PayloadRules.hasOtherData(stored.spec(), sent)
            || PayloadRules.hasOtherDriver(stored.spec(), sent));
  }

  private Verdict<I> replace(Draft draft, T stored, long version, T next, DecisionContext context) {
    return replacer()
        .refuseSuperseded(stored)
        .or(() -> PayloadRules.outOfSequence(draft, stored, version))
        .map(Verdict::<I>refused)
        .orElseGet(() -> replacer().supersede(draft, stored, next, context));
  }

  private Verdict<I> relabel(
      Draft draft, T stored, long version, PayloadSpec sent, DecisionContext context) {
    T changed = stored.withLabels(sent.labelsOrEmpty(), context.wallClock());
    long addedBytes = PayloadSize.of(changed) - PayloadSize.of(stored);
    Optional<Rejection> refusal =
        replacer()
            .refuseSuperseded(stored)
            .or(() -> PayloadRules.notOnlyLabels(stored.spec(), sent))
            .or(() -> PayloadRules.outOfSequence(draft, stored, version))
            .or(() ->
                addedBytes > 0
                    ? PayloadRules.overSizeLimit(draft.state(), addedBytes)
                    : Optional.empty())
            .or(() -> admit(draft, Optional.of(stored), changed));
    return refusal.isPresent() ? Verdict.refused(refusal.get()) : put(draft, changed);
  }

  private Verdict<I> put(Draft draft, T object) {
    draft.put(object);
    return Verdict.accepted(idOf(object));
  }

  /** Removes all versions of an unused payload. A superseded id removes only that version. */
  Command<I> remove(String reference) {
    return Command.of(
        id,
        (draft, _) ->
            resolve.apply(draft.state(), reference).then(stored -> remove(draft, stored)));
  }

  private Verdict<I> remove(Draft draft, T stored) {
    List<T> all = stored.isSuperseded() ? List.of(stored) : versions(draft.state(), stored);
    Optional<Rejection> refusal =
        PayloadRules.inUse(typeName, stored.name(), usersOf(draft.state(), all))
            .or(() -> PayloadRules.inUse(typeName, stored.name(), heldUsersOf(draft.state(), all)));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    all.forEach(draft::remove);
    return Verdict.accepted(idOf(stored));
  }

  /** Returns the current payload and the superseded ones of the same name. */
  List<T> versions(ClusterState state, T current) {
    return Stream.concat(
            Stream.of(current),
            superseded.apply(state).stream().filter(old -> old.name().equals(current.name())))
        .toList();
  }

  /** Services whose spec uses one of these, in the order of their ids. */
  List<Service> usersOf(ClusterState state, List<T> objects) {
    SortedMap<ServiceId, Service> found = new TreeMap<>();
    objects.forEach(
        one -> users.apply(state, idOf(one)).forEach(user -> found.put(user.id(), user)));
    return List.copyOf(found.values());
  }

  /** Returns the services that use a payload while their update waits for its dependencies. */
  private List<Service> heldUsersOf(ClusterState state, List<T> objects) {
    List<String> ids = objects.stream().map(StoredObject::key).toList();
    return state.servicesWithPolicies().stream()
        .filter(Service::previousSpecServes)
        .filter(held ->
            !Collections.disjoint(
                ids, PayloadIds.of(TaskFactory.effective(held).spec().taskTemplateOrEmpty())))
        .toList();
  }

  I idOf(T object) {
    return id.apply(object.key());
  }
}
