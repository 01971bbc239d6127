package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The part of {@link KeyRule} for networks, secrets and configs. */
record ObjectChanges(Ownership own, KeyRefusals refusals) {
  /** Returns whether a secret or config was written. */
  boolean check() {
    ClusterState before = own.before().state();
    ClusterState after = own.state();
    after.networks().stream()
        .filter(network -> !before.networks().contains(network.id()))
        .map(Network::spec)
        .filter(spec -> !own.isFreeName(spec.nameOrEmpty()) || !isPlain(spec))
        .forEach(spec ->
            refusals.ofObject(
                "network",
                spec.nameOrEmpty(),
                "a key can add only an overlay network without options, named after its stack"));
    List<PayloadSpec> written =
        Stream.<PayloadSpec>concat(
                after.secrets().stream()
                    .filter(now -> isWritten(before.secrets().get(now.id()), now))
                    .map(now -> now.spec()),
                after.configs().stream()
                    .filter(now -> isWritten(before.configs().get(now.id()), now))
                    .map(now -> now.spec()))
            .toList();
    written.forEach(this::checkPayload);
    return !written.isEmpty();
  }

  /** A rollback makes an older version current again. */
  private static boolean isWritten(Optional<? extends PayloadObject<?>> old, PayloadObject<?> now) {
    return old.isEmpty()
        || !old.get().spec().equals(now.spec())
        || (old.get().isSuperseded() && !now.isSuperseded());
  }

  private void checkPayload(PayloadSpec spec) {
    boolean secret = spec instanceof SecretSpec;
    String kind = secret ? "secret" : "config";
    String name = spec.nameOrEmpty();
    Optional<PayloadSpec> old = StackPayloads.current(own.before().state(), secret, name);
    PayloadSpec expected = old.map(ObjectChanges::withoutData).orElseGet(() -> plain(secret, name));
    if (old.isEmpty() && !own.isFreeName(name)) {
      refusals.ofObject(kind, name, "its name may be another stack's");
    } else if (!withoutData(spec).equals(expected) || !own.isOwn(expected)) {
      refusals.ofObject(
          kind, name, "a key can set only the content of its stack's plain " + kind + "s");
    } else if (own.others()
        .map(other -> other.taskTemplateOrEmpty().containerOrEmpty())
        .flatMap(other -> namesIn(other, secret))
        .anyMatch(name::equalsIgnoreCase)) {
      refusals.ofObject(kind, name, "a service outside the stack uses it");
    }
  }

  private static Stream<String> namesIn(ContainerSpec container, boolean secret) {
    return (secret
            ? container.secretsOrEmpty().stream().map(SecretReference::secretName)
            : container.configsOrEmpty().stream().map(ConfigReference::configName))
        .flatMap(Optional::stream);
  }

  private static PayloadSpec withoutData(PayloadSpec spec) {
    return switch (spec) {
      case SecretSpec secret -> secret.withData(Optional.empty());
      case ConfigSpec config -> config.withData(Optional.empty());
    };
  }

  private PayloadSpec plain(boolean secret, String name) {
    Optional<String> named = Optional.of(name);
    return secret
        ? new SecretSpec(
            named, labels(), Optional.empty(), Optional.empty(), Optional.empty(), Extra.NONE)
        : new ConfigSpec(named, labels(), Optional.empty(), Optional.empty(), Extra.NONE);
  }

  private Optional<Map<String, String>> labels() {
    return Optional.of(Map.of(Labels.STACK, own.key().stack()));
  }

  private boolean isPlain(NetworkSpec spec) {
    return spec.driverConfiguration().stream()
            .allMatch(driver -> isPlain(driver, OverlayLabels.DRIVER, Set.of("encrypted")))
        && spec.ipamOptions().stream().allMatch(ObjectChanges::isPlain)
        && spec.equals(
            new NetworkSpec(
                spec.name(),
                labels(),
                spec.driverConfiguration(),
                spec.ipv6Enabled(),
                spec.internal(),
                Optional.empty(),
                Optional.empty(),
                spec.ipamOptions(),
                Optional.empty(),
                spec.scope().filter("swarm"::equals),
                Extra.NONE));
  }

  private static boolean isPlain(IpamOptions ipam) {
    return ipam.configs().orElse(List.of()).isEmpty()
        && ipam.extra().isEmpty()
        && ipam.driver().stream().allMatch(driver -> isPlain(driver, "default", Set.of()));
  }

  private static boolean isPlain(Driver driver, String name, Set<String> options) {
    return driver.name().orElse(name).equals(name)
        && options.containsAll(driver.options().orElse(Map.of()).keySet())
        && driver.extra().isEmpty();
  }
}
