package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The secrets and configs of a stack. A deploy may replace them without the on-change label. */
public final class StackPayloads {
  private StackPayloads() {}

  /** Returns the spec of the current secret or config with this name. */
  public static Optional<PayloadSpec> current(ClusterState state, boolean secret, String name) {
    return secret
        ? state.secretNamed(name).map(Secret::spec)
        : state.configNamed(name).map(Config::spec);
  }

  /** Returns the spec that a stack revision refers to; empty if the object was removed. */
  public static Optional<PayloadSpec> of(ClusterState state, StackContent.Owned owned) {
    return owned.secret()
        ? state
            .secrets()
            .get(new SecretId(owned.id()))
            .map(found -> found.spec().withLabels(owned.labels()))
        : state
            .configs()
            .get(new ConfigId(owned.id()))
            .map(found -> found.spec().withLabels(owned.labels()));
  }

  /**
   * Creates or replaces the secret or config, without updating any service.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static Verdict<?> put(Draft draft, PayloadSpec sent, DecisionContext context) {
    return switch (sent) {
      case SecretSpec secret -> {
        SpecFaults.throwIfPresent(SpecValidator.secret(secret));
        yield put(
            SecretCommands.SECRET,
            draft,
            SecretCommands.newSecret(SpecNormalizer.secret(secret), context),
            context);
      }
      case ConfigSpec config -> {
        SpecFaults.throwIfPresent(SpecValidator.config(config));
        yield put(
            ConfigCommands.CONFIG,
            draft,
            ConfigCommands.newConfig(SpecNormalizer.config(config), context),
            context);
      }
    };
  }

  /**
   * Returns the id of a secret or config with this content, for a run. New content is stored as a
   * superseded version: its name does not find it, and it goes with its last user.
   */
  public static Verdict<String> lend(Draft draft, PayloadSpec sent, DecisionContext context) {
    Draft trial = draft.fork();
    put(trial, sent, context).orThrow();
    String name = sent.nameOrEmpty();
    return Verdict.accepted(
        sent instanceof SecretSpec
            ? lend(SecretCommands.SECRET, name, trial, draft, context)
            : lend(ConfigCommands.CONFIG, name, trial, draft, context));
  }

  private static <I, T extends StoredObject & PayloadObject<T>> String lend(
      PayloadKind<I, T> kind, String name, Draft trial, Draft draft, DecisionContext context) {
    T wanted = kind.named().apply(trial.state(), name).orElseThrow();
    if (draft.state().find(ObjectRef.of(wanted)).isEmpty()) {
      T current = kind.named().apply(draft.state(), name).orElse(wanted);
      draft.put(wanted.supersededBy(current.key(), context.wallClock()));
    }
    return wanted.key();
  }

  private static <I, T extends StoredObject & PayloadObject<T>> Verdict<I> put(
      PayloadKind<I, T> kind, Draft draft, T created, DecisionContext context) {
    T stored = kind.named().apply(draft.state(), created.name()).orElse(null);
    if (stored == null || !stored.name().equals(created.name())) {
      return kind.create(draft, created, context);
    }
    Map<String, String> labels = created.spec().labelsOrEmpty();
    boolean sameStack =
        Objects.equals(labels.get(Labels.STACK), stored.spec().labelsOrEmpty().get(Labels.STACK));
    if (stored.spec().hasContentOf(created.spec())) {
      return sameStack
          ? kind.replacer()
              .relabel(draft, stored, labels, context)
              .then(_ -> Verdict.accepted(kind.idOf(stored)))
          : Verdict.accepted(kind.idOf(stored));
    }
    if (!sameStack && !PayloadReplacer.isEnabledBy(created.spec())) {
      return Verdict.refused(
          Rejection.badParameter(
              "it exists with other content, and is not of this stack: give it another name, or declare it external"));
    }
    // Content equal to an older version reuses its id, so tasks that still use it keep running.
    T next =
        kind.versions(draft.state(), stored).stream()
            .filter(old -> old.spec().hasContentOf(created.spec()))
            .findFirst()
            .map(old -> old.asCurrent().withLabels(labels, context.wallClock()))
            .orElse(created);
    return kind.replacer().supersede(draft, stored, next, context);
  }
}
