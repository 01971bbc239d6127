package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.Optional;

/** API commands that create, update and remove secrets. */
public final class SecretCommands {
  static final PayloadKind<SecretId, Secret> SECRET =
      new PayloadKind<>(
          "secret",
          SecretId::new,
          References::secret,
          ClusterState::secretNamed,
          ClusterState::supersededSecrets,
          ClusterState::servicesUsing);

  private SecretCommands() {}

  /**
   * Creates a secret. If it and an existing secret of the same name both have the label {@link
   * dev.waggle.model.policy.Label#ON_CHANGE}, this is a {@link #replace}.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static Command<SecretId> create(SecretSpec sent) {
    SpecFaults.throwIfPresent(SpecValidator.secret(sent));

    SecretSpec spec = SpecNormalizer.secret(sent);
    return Command.of(
        SecretId::new, (draft, context) -> SECRET.create(draft, newSecret(spec, context), context));
  }

  static Secret newSecret(SecretSpec spec, DecisionContext context) {
    return new Secret(
        new SecretId(context.freshId()),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        spec);
  }

  /**
   * Updates the labels. With the label {@link dev.waggle.model.policy.Label#ON_CHANGE}, different
   * data creates a new secret of the same name.
   *
   * @param reference id, name or id prefix
   * @param version the version that the client read
   * @param sent the whole new spec; if it has no data, the data is unchanged
   */
  public static Command<SecretId> update(String reference, long version, SecretSpec sent) {
    return SECRET.update(
        reference,
        version,
        sent,
        context ->
            SpecValidator.secret(sent)
                .map(fault -> Verdict.<Secret>refused(SpecFaults.rejection(fault)))
                .orElseGet(
                    () -> Verdict.accepted(newSecret(SpecNormalizer.secret(sent), context))));
  }

  /**
   * Replaces the secret's data, and updates every service that uses it in the same transaction.
   *
   * @param version the version that the client read, for a conditional change
   */
  public static Command<Replaced> replace(String reference, Payload data, Optional<Long> version) {
    return SECRET
        .replacer()
        .command(
            reference,
            version,
            (stored, context) -> {
              if (stored.spec().driver().isPresent()) {
                return Verdict.refused(
                    Rejection.badParameter(
                        "secret "
                            + stored.name()
                            + " has a driver: change the value there, then update its services with --force"));
              }
              SecretSpec spec = stored.spec().withData(Optional.of(data));
              return PayloadReplacer.checked(SpecValidator.secret(spec), newSecret(spec, context));
            });
  }

  /** Removes a secret that no service's spec uses. */
  public static Command<SecretId> remove(String reference) {
    return SECRET.remove(reference);
  }
}
