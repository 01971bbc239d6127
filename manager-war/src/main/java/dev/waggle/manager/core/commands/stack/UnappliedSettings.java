package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.data.deploy.Specs;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses a new or changed setting that cannot be applied, if its absence does harm. One that the
 * deployed files have already stays a warning.
 *
 * @param deployedNetworks loads those of the deployed files
 */
public record UnappliedSettings(Stack stack, Supplier<List<NetworkSpec>> deployedNetworks) {
  private record Storage(String driver, Map<String, String> options) {}

  public void check(DesiredStack wanted) {
    wanted.networks().forEach(this::checkNetwork);
    Map<String, Set<Storage>> used = volumes(stack.services().stream().map(Service::spec));
    volumes(wanted.services().stream())
        .forEach((volume, asked) -> {
          if (!used.getOrDefault(volume, asked).containsAll(asked)) {
            throw RejectedException.badParameter(
                "volume %s would keep its old driver and driver_opts, because a volume cannot be changed: give it another name, or undo the change"
                    .formatted(Printable.line(volume)));
          }
        });
  }

  private void checkNetwork(NetworkSpec asked) {
    String name = asked.nameOrEmpty();
    stack.state().networks().stream()
        .filter(network -> network.name().equals(name))
        .forEach(network -> {
          List<String> unmet = unmet(asked, network.spec());
          if (!unmet.isEmpty()) {
            deployedNetworks.get().stream()
                .filter(old -> old.nameOrEmpty().equals(name))
                .forEach(old -> unmet.removeAll(unmet(old, network.spec())));
          }
          if (!unmet.isEmpty()) {
            throw RejectedException.badParameter(
                "network %s would stay %s, because a network cannot be changed: give it another name, such as \"name: %s2\""
                    .formatted(name, Words.names(unmet), name));
          }
        });
  }

  private static List<String> unmet(NetworkSpec asked, NetworkSpec stored) {
    List<String> unmet = new ArrayList<>();
    if (DefaultEncryption.isEncrypted(asked) && !DefaultEncryption.isEncrypted(stored)) {
      unmet.add("unencrypted");
    }
    if (asked.isInternal() != stored.isInternal()) {
      unmet.add(stored.isInternal() ? "internal" : "open to the outside");
    }
    return unmet;
  }

  /** The volumes that the stack declares. An external one has no settings. */
  private Map<String, Set<Storage>> volumes(Stream<ServiceSpec> specs) {
    Map<String, Set<Storage>> volumes = new TreeMap<>();
    for (Mount mount : specs.flatMap(spec -> Specs.mounts(spec).stream()).toList()) {
      Optional<Driver> driver = mount.volumeOptions().flatMap(VolumeOptions::driverConfig);
      if (mount.source().filter(name -> !name.isEmpty()).isPresent()
          && stack.owns(mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of()))) {
        volumes
            .computeIfAbsent(mount.source().orElseThrow(), _ -> new HashSet<>())
            .add(
                new Storage(
                    driver.flatMap(Driver::name).filter(name -> !name.isEmpty()).orElse("local"),
                    driver.flatMap(Driver::options).orElse(Map.of())));
      }
    }
    return volumes;
  }
}
