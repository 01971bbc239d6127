package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.Optional;

/** API commands that create, update and remove configs. */
public final class ConfigCommands {
  static final PayloadKind<ConfigId, Config> CONFIG =
      new PayloadKind<>(
          "config",
          ConfigId::new,
          References::config,
          ClusterState::configNamed,
          ClusterState::supersededConfigs,
          ClusterState::servicesUsing);

  private ConfigCommands() {}

  /**
   * Creates a config. If it and an existing config of the same name both have the label {@link
   * dev.waggle.model.policy.Label#ON_CHANGE}, this is a {@link #replace}.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ConfigId> create(ConfigSpec sent) {
    SpecFaults.throwIfPresent(SpecValidator.config(sent));

    ConfigSpec spec = SpecNormalizer.config(sent);
    return Command.of(
        ConfigId::new, (draft, context) -> CONFIG.create(draft, newConfig(spec, context), context));
  }

  static Config newConfig(ConfigSpec spec, DecisionContext context) {
    return new Config(
        new ConfigId(context.freshId()),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        spec);
  }

  /**
   * Updates the labels. With the label {@link dev.waggle.model.policy.Label#ON_CHANGE}, different
   * data creates a new config of the same name.
   *
   * @param reference id, name or id prefix
   * @param version the version that the client read
   * @param sent the whole new spec; if it has no data, the data is unchanged
   */
  public static Command<ConfigId> update(String reference, long version, ConfigSpec sent) {
    return CONFIG.update(
        reference,
        version,
        sent,
        context ->
            SpecValidator.config(sent)
                .map(fault -> Verdict.<Config>refused(SpecFaults.rejection(fault)))
                .orElseGet(
                    () -> Verdict.accepted(newConfig(SpecNormalizer.config(sent), context))));
  }

  /**
   * Replaces the config's data, and updates every service that uses it in the same transaction.
   *
   * @param version the version that the client read, for a conditional change
   */
  public static Command<Replaced> replace(String reference, Payload data, Optional<Long> version) {
    return CONFIG
        .replacer()
        .command(
            reference,
            version,
            (stored, context) -> {
              ConfigSpec spec = stored.spec().withData(Optional.of(data));
              return PayloadReplacer.checked(SpecValidator.config(spec), newConfig(spec, context));
            });
  }

  /** Removes a config that no service's spec uses. */
  public static Command<ConfigId> remove(String reference) {
    return CONFIG.remove(reference);
  }
}
