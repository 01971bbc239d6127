package dev.waggle.model.spec;

import java.util.Map;
import java.util.Optional;

/** The fields that the specs of secrets and configs share. */
public sealed interface PayloadSpec permits SecretSpec, ConfigSpec {
  String nameOrEmpty();

  Map<String, String> labelsOrEmpty();

  Optional<Payload> data();

  Optional<Driver> templating();

  /** The plugin that gives each task the value, in place of the data. */
  default Optional<String> driverName() {
    return this instanceof SecretSpec secret
        ? secret.driver().flatMap(Driver::name)
        : Optional.empty();
  }

  /** Whether tasks would get the same file. */
  default boolean hasContentOf(PayloadSpec other) {
    return data().equals(other.data())
        && templating().equals(other.templating())
        && driverName().equals(other.driverName());
  }
}
