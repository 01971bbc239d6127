package dev.waggle.agent.core.content;

import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The paths of a container's secret and config files, secrets first. */
public final class FileTargets {
  private static final String SECRETS = "/run/secrets/";

  private FileTargets() {}

  /** Returns one path per file reference. {@link ContainerFile#index} refers to this list. */
  public static List<String> of(ContainerSpec container) {
    List<String> places = new ArrayList<>();
    references(container).forEach(reference -> places.add(reference.path()));
    return List.copyOf(places);
  }

  /** A secret or config that is to be a file. */
  record Reference(boolean secret, String id, FileTarget file) {
    String path() {
      String name = file.name().orElse("");
      return name.startsWith("/") ? name : (secret ? SECRETS : "/") + name;
    }
  }

  static Stream<Reference> references(ContainerSpec container) {
    return Stream.concat(
        container.secretsOrEmpty().stream().flatMap(r -> secret(r).stream()),
        container.configsOrEmpty().stream().flatMap(r -> config(r).stream()));
  }

  private static Optional<Reference> secret(SecretReference r) {
    return r.file().map(file -> new Reference(true, r.secretId().orElse(""), file));
  }

  /** A config for the runtime, such as a credential spec, has no file. */
  private static Optional<Reference> config(ConfigReference r) {
    return r.file().map(file -> new Reference(false, r.configId().orElse(""), file));
  }
}
