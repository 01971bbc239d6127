package dev.waggle.agent.adapter.engine.docker.translate;

import com.github.dockerjava.api.model.HostConfig;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.container.SeccompOptions;
import dev.waggle.model.spec.container.SelinuxContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Translates a spec's capabilities and security options for the engine. */
final class SecurityTranslator {
  private SecurityTranslator() {}

  static void fill(HostConfig host, ContainerSpec container) {
    // Sent as strings: docker-java's enum lacks CAP_ALL and the newer capabilities.
    MountTranslator.setRaw(host, "CapAdd", container.capabilityAdd());
    MountTranslator.setRaw(host, "CapDrop", container.capabilityDrop());
    List<String> options =
        container.privileges().map(SecurityTranslator::options).orElse(List.of());
    if (!options.isEmpty()) {
      host.withSecurityOpts(options);
    }
  }

  static List<String> options(Privileges privileges) {
    List<String> options = new ArrayList<>();
    privileges
        .credentialSpec()
        .ifPresent(credential -> {
          nonEmpty(credential.file()).ifPresent(f -> options.add("credentialspec=file://" + f));
          nonEmpty(credential.registry())
              .ifPresent(r -> options.add("credentialspec=registry://" + r));
          nonEmpty(credential.config()).ifPresent(c -> options.add("credentialspec=config://" + c));
        });
    privileges.selinuxContext().ifPresent(context -> options.addAll(labels(context)));
    privileges.seccomp().flatMap(SecurityTranslator::seccomp).ifPresent(options::add);
    privileges
        .appArmor()
        .flatMap(profile -> profile.mode())
        .filter(mode -> mode.equals("disabled"))
        .ifPresent(_ -> options.add("apparmor=unconfined"));
    if (privileges.noNewPrivileges().orElse(false)) {
      options.add("no-new-privileges=true");
    }
    return options;
  }

  private static List<String> labels(SelinuxContext context) {
    if (context.disable().orElse(false)) {
      return List.of("label=disable");
    }
    List<String> labels = new ArrayList<>();
    nonEmpty(context.user()).ifPresent(user -> labels.add("label=user:" + user));
    nonEmpty(context.role()).ifPresent(role -> labels.add("label=role:" + role));
    nonEmpty(context.level()).ifPresent(level -> labels.add("label=level:" + level));
    nonEmpty(context.type()).ifPresent(type -> labels.add("label=type:" + type));
    return labels;
  }

  /** Treats an empty string as unset: Go clients send all fields of a struct. */
  private static Optional<String> nonEmpty(Optional<String> value) {
    return value.filter(text -> !text.isEmpty());
  }

  private static Optional<String> seccomp(SeccompOptions seccomp) {
    return seccomp
        .mode()
        .flatMap(mode ->
            switch (mode) {
              case "unconfined" -> Optional.of("seccomp=unconfined");
              case "custom" -> seccomp.profile().map(p -> "seccomp=" + decoded(p));
              default -> Optional.empty();
            });
  }

  private static String decoded(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw EngineFailure.fatal("the seccomp profile is not base64", e);
    }
  }
}
