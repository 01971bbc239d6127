package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A secret, config or network that a stack uses, but that does not exist. */
record MissingExternal(String type, String name) {
  /**
   * Returns why the service cannot be deployed. The reason also names what the other services lack,
   * so that the next attempt succeeds.
   */
  static Optional<String> refusal(ClusterState state, ServiceSpec service, List<ServiceSpec> all) {
    return of(state, service)
        .findFirst()
        .map(first -> {
          String others =
              all.stream()
                  .flatMap(spec -> of(state, spec))
                  .filter(other -> !other.equals(first))
                  .map(other -> other.type + " " + other.name)
                  .distinct()
                  .sorted()
                  .collect(Collectors.joining(", "));
          return first.reason() + (others.isEmpty() ? "" : ". Also missing: " + others);
        });
  }

  private static Stream<MissingExternal> of(ClusterState state, ServiceSpec sent) {
    ServiceSpec spec = PayloadReferences.resolved(state, sent);
    return Stream.of(
            named("secret", UsedPayloads.missingSecrets(state, spec)),
            named("config", UsedPayloads.missingConfigs(state, spec)),
            named("network", NetworkTargets.missing(state, spec)))
        .flatMap(List::stream);
  }

  private static List<MissingExternal> named(String type, List<String> names) {
    return names.stream().map(name -> new MissingExternal(type, name)).toList();
  }

  private String reason() {
    if (type.equals("network") && name.equals(RecipeProxy.NETWORK)) {
      return "network web not found. For a proxy of your own, run \"docker network create -d overlay --opt encrypted web\". Otherwise it comes with the HTTPS stack. "
          + RecipeProxy.SET_UP;
    }
    return type.equals("network")
        ? "network %1$s not found. Create it with \"docker network create -d overlay --opt encrypted %2$s\""
            .formatted(name, ShellWord.quoted(name))
        : "%1$s not found: %2$s. It is external, so run \"docker %1$s create %3$s FILE\" first"
            .formatted(type, name, ShellWord.quoted(name));
  }
}
