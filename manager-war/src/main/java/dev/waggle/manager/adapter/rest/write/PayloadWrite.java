package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.VersionParameter;
import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.core.commands.payload.ConfigCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Docker's requests to create, change or remove a secret or config, as commands. The result of each
 * is the object's id.
 *
 * @param <S> the spec in the request body
 */
public final class PayloadWrite<S extends PayloadSpec> {
  public static final PayloadWrite<SecretSpec> SECRETS =
      new PayloadWrite<>(
          "secret",
          SecretSpec.class,
          SecretCommands::create,
          SecretCommands::update,
          SecretCommands::remove);
  public static final PayloadWrite<ConfigSpec> CONFIGS =
      new PayloadWrite<>(
          "config",
          ConfigSpec.class,
          ConfigCommands::create,
          ConfigCommands::update,
          ConfigCommands::remove);

  private static final String TEMPLATING_SINCE = "1.37";

  private interface Update<S> {
    Command<?> of(String id, long version, S spec);
  }

  private final String kind;
  private final Class<S> specType;
  private final Function<S, Command<?>> create;
  private final Update<S> update;
  private final Function<String, Command<?>> remove;

  private PayloadWrite(
      String kind,
      Class<S> specType,
      Function<S, Command<?>> create,
      Update<S> update,
      Function<String, Command<?>> remove) {
    this.kind = kind;
    this.specType = specType;
    this.create = create;
    this.update = update;
    this.remove = remove;
  }

  /**
   * @param requireDriver throws if that secret driver cannot be used
   */
  public Command<?> create(WriteInput input, Consumer<String> requireDriver) {
    S spec = input.decode(specType);
    if (spec.templating().isPresent() && input.version().isBelow(TEMPLATING_SINCE)) {
      throw Fields.refused(
          kind + " templating is not supported on the specified API version: " + input.version());
    }
    Command<?> command = create.apply(spec);
    spec.driverName().ifPresent(requireDriver);
    return command;
  }

  public Command<?> update(String id, String version, byte[] body, Consumer<String> requireDriver) {
    S spec = RequestBody.decode(body, specType);
    if (spec.labelsOrEmpty().containsKey(Label.ON_CHANGE.key())) {
      spec.driverName().ifPresent(requireDriver); // with this label, an update may create a secret
    }
    return update.of(id, VersionParameter.parseShort(kind, version), spec);
  }

  public Command<?> remove(String id) {
    return remove.apply(id);
  }

  /** Returns the warnings for the body of an accepted request. */
  public List<String> warnings(byte[] body) {
    return ObjectWarnings.payload(RequestBody.decode(body, specType));
  }
}
