package dev.waggle.model.validation;

import static dev.waggle.model.validation.Checks.first;
import static dev.waggle.model.validation.Checks.when;
import static dev.waggle.model.validation.Violation.invalid;

import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.CredentialSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.template.SpecTemplates;
import dev.waggle.model.template.TemplateException;
import dev.waggle.model.template.TemplateScope;
import dev.waggle.model.template.TemplateScope.NodeNames;
import dev.waggle.model.template.TemplateScope.ServiceNames;
import dev.waggle.model.template.TemplateScope.TaskNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** SwarmKit's validation rules for a container spec. */
final class ContainerRules {
  private static final Duration MIN_HEALTH_TIME = Duration.ofMillis(1);

  /** The dummy task with which Docker validates templates. Its service has no labels. */
  private static final TemplateScope SAMPLE_SCOPE =
      new TemplateScope(
          new ServiceNames("serviceid", "servicename", Map.of()),
          new NodeNames("nodeid", "nodeHostname", "os", "architecture"),
          new TaskNames("", "taskname", "1"),
          Map.of());

  private ContainerRules() {}

  /** Validates the references to secrets and configs. */
  static Optional<Violation> references(ContainerSpec container) {
    return first(
        () -> secrets(container.secretsOrEmpty()),
        () -> configs(container.configsOrEmpty()),
        () -> credentials(container));
  }

  /** Validates image, mounts and health check, after expanding templates. */
  static Optional<Violation> container(ContainerSpec sent) {
    ContainerSpec container;
    try {
      container = SpecTemplates.expanded(sent, SAMPLE_SCOPE);
    } catch (TemplateException e) {
      return Optional.of(invalid(e.text()));
    }
    return first(
        () -> image(container.imageOrEmpty()),
        () -> mounts(container.mountsOrEmpty()),
        () -> container.healthcheck().flatMap(ContainerRules::health));
  }

  static long templateSteps(ContainerSpec container) {
    return SpecTemplates.steps(container, SAMPLE_SCOPE);
  }

  private static Optional<Violation> secrets(List<SecretReference> references) {
    Map<String, String> targets = new HashMap<>();
    for (SecretReference r : references) {
      String name = r.secretName().orElse("");
      boolean complete = !r.secretId().orElse("").isEmpty() && !name.isEmpty();
      Optional<Violation> fault =
          first(
              () -> when(!complete, () -> invalid("malformed secret reference")),
              () ->
                  when(
                      r.file().isEmpty(),
                      () -> invalid("malformed secret reference, no target provided")),
              () -> target("secret", name, r.file().orElseThrow(), targets));
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<Violation> configs(List<ConfigReference> references) {
    Map<String, String> targets = new HashMap<>();
    for (ConfigReference r : references) {
      String name = r.configName().orElse("");
      boolean complete = !r.configId().orElse("").isEmpty() && !name.isEmpty();
      Optional<Violation> fault =
          first(
              () -> when(!complete, () -> invalid("malformed config reference")),
              () -> r.file().flatMap(file -> target("config", name, file, targets)));
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<Violation> target(
      String kind, String name, FileTarget file, Map<String, String> targets) {
    String fileName = file.name().orElse("");
    if (fileName.isEmpty()) {
      return Optional.of(
          invalid("malformed file " + kind + " reference, invalid target file name provided"));
    }
    return Optional.ofNullable(targets.put(fileName, name))
        .map(before ->
            invalid(
                kind
                    + " references '"
                    + before
                    + "' and '"
                    + name
                    + "' have a conflicting target: '"
                    + fileName
                    + "'"));
  }

  private static Optional<Violation> credentials(ContainerSpec container) {
    Optional<String> wanted =
        container
            .privileges()
            .flatMap(Privileges::credentialSpec)
            .flatMap(CredentialSpec::config)
            .filter(id -> !id.isEmpty());
    boolean referenced =
        container.configsOrEmpty().stream()
            .filter(r -> r.runtime().isPresent())
            .anyMatch(r -> r.configId().equals(wanted));
    if (wanted.isEmpty() || referenced) {
      return Optional.empty();
    }
    return Optional.of(
        invalid(
            "CredentialSpec references config '"
                + wanted.get()
                + "', but that config isn't in config references with RuntimeTarget"));
  }

  private static Optional<Violation> image(String image) {
    return first(
        () ->
            when(image.isEmpty(), () -> invalid("ContainerSpec: image reference must be provided")),
        () ->
            when(
                !ImageReference.isWellFormed(image),
                () ->
                    invalid(
                        "ContainerSpec: "
                            + GoText.quoted(image)
                            + " is not a valid repository/tag")));
  }

  private static Optional<Violation> mounts(List<Mount> mounts) {
    Set<String> targets = new HashSet<>();
    return mounts.stream()
        .map(m -> m.target().orElse(""))
        .filter(target -> !targets.add(target))
        .findFirst()
        .map(target -> invalid("ContainerSpec: duplicate mount point: " + target));
  }

  private static Optional<Violation> health(Healthcheck check) {
    return first(
        () -> time(check.interval(), "Interval"),
        () -> time(check.timeout(), "Timeout"),
        () -> time(check.startPeriod(), "StartPeriod"),
        () -> time(check.startInterval(), "StartInterval"),
        () ->
            when(
                check.retries().orElse(0L) < 0,
                () -> invalid("ContainerSpec: Retries in HealthConfig cannot be negative")));
  }

  private static Optional<Violation> time(Optional<Duration> time, String what) {
    return when(
        time.filter(t -> !t.isZero() && t.compareTo(MIN_HEALTH_TIME) < 0).isPresent(),
        () -> invalid("ContainerSpec: " + what + " in HealthConfig cannot be less than 1ms"));
  }
}
