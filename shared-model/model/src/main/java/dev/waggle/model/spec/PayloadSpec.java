package dev.waggle.model.spec;

import java.util.Map;
import java.util.Optional;

/** The fields that the specs of secrets and configs share. */
public sealed interface PayloadSpec permits SecretSpec, ConfigSpec {
  String nameOrEmpty();

  Map<String, String> labelsOrEmpty();

  Optional<Payload> data();

  Optional<Driver> templating();

  /** The secret driver: a plugin that supplies the value for each task, in place of stored data. */
  default Optional<String> driverName() {
    return this instanceof SecretSpec secret
        ? secret.driver().flatMap(Driver::name)
        : Optional.empty();
  }

  /** Whether both specs would give a task the same file content. */
  default boolean hasContentOf(PayloadSpec other) {
    return data().equals(other.data())
        && templating().equals(other.templating())
        && driverName().equals(other.driverName());
  }
}
