package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.data.deploy.Specs;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses a new or changed setting that cannot be applied, if its absence does harm. One that the
 * deployed files have already stays a warning.
 *
 * @param deployedNetworks loads those of the deployed files
 */
public record UnappliedSettings(Stack stack, Supplier<List<NetworkSpec>> deployedNetworks) {
  public void check(DesiredStack wanted, NodeDisks disks) {
    wanted.networks().forEach(this::checkNetwork);

    Map<String, Set<String>> used =
        volumes(stack.services().stream().map(Service::spec), _ -> true);
    Map<String, Set<String>> asked = volumes(wanted.services().stream(), _ -> true);
    used.forEach((volume, old) -> requireSame(volume, old, asked.getOrDefault(volume, old)));

    // A volume outlasts its services, and then only the nodes know its settings.
    Map<String, Set<String>> added =
        volumes(wanted.services().stream(), UnappliedSettings::hasFixedOptions);
    added.keySet().removeAll(used.keySet());
    if (!added.isEmpty()) {
      checkNodes(added, disks);
    }
  }

  /** A node has the options with their templates expanded. */
  private static boolean hasFixedOptions(Mount mount) {
    return mount.driver().flatMap(Driver::options).orElse(Map.of()).values().stream()
        .noneMatch(value -> value.contains("{{"));
  }

  private void checkNodes(Map<String, Set<String>> asked, NodeDisks disks) {
    List<Node> nodes = DataSearch.nodesOf(stack.state());
    DataQuery query = DataSearch.queryFor(asked.keySet().stream().map(LocalData::volume).toList());
    Map<NodeId, DataReport> reports = disks.ask(nodes, query).reports();
    VolumePins pins = VolumePins.of(stack.state());

    asked.forEach((volume, settings) -> {
      // No task uses another copy than the pinned one.
      for (Node node : pins.holder(LocalData.volume(volume)).map(List::of).orElse(nodes)) {
        Optional.ofNullable(reports.get(node.id()))
            .flatMap(DataReport::settings)
            .map(all -> all.get(volume))
            .ifPresent(
                old -> requireSame(volume + " on " + node.displayName(), Set.of(old), settings));
      }
    });
  }

  private static void requireSame(String volume, Set<String> old, Set<String> asked) {
    if (!old.containsAll(asked)) {
      throw RejectedException.badParameter(
          "volume %s would keep its old driver and driver_opts, because a volume cannot be changed: give it another name, or undo the change"
              .formatted(Printable.line(volume)));
    }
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

  /** The settings of the volumes that the stack declares. An external one has none. */
  private Map<String, Set<String>> volumes(Stream<ServiceSpec> specs, Predicate<Mount> counts) {
    Map<String, Set<String>> volumes = new TreeMap<>();
    for (ServiceSpec spec : specs.toList()) {
      for (Mount mount : Specs.mounts(spec)) {
        String name = LocalData.sourceOf(spec.nameOrEmpty(), mount, 1);
        if (counts.test(mount)
            && mount.source().filter(source -> !source.isEmpty()).isPresent()
            && stack.owns(mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of()))) {
          volumes
              .computeIfAbsent(name, _ -> new HashSet<>())
              .add(
                  DataReport.settingsOf(
                      mount.driver().flatMap(Driver::name).orElse(""),
                      mount.driver().flatMap(Driver::options).orElse(Map.of())));
        }
      }
    }
    return volumes;
  }
}
