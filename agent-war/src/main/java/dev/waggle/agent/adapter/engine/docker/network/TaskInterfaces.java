package dev.waggle.agent.adapter.engine.docker.network;

import static dev.waggle.model.spec.network.NetworkAttachmentConfig.INTERFACE_NAME;

import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Driver;
import dev.waggle.protocol.AssignedTask;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The order of a task's network interfaces. Engines from 28 on join the networks in a random order,
 * so they are told the names. Older ones sort the networks themselves, and take no names.
 */
final class TaskInterfaces {
  private static final String PREFIX = "com.docker.network.container_iface_prefix";

  private TaskInterfaces() {}

  /**
   * The stack's own networks come first, since a task's peers look for it there. The rest of the
   * order is that of older engines.
   */
  static List<NetworkAttachment> ordered(AssignedTask task) {
    Optional<String> stack =
        task.spec().containerOrEmpty().labels().map(labels -> labels.get(Labels.STACK));
    Comparator<Network> order =
        Comparator.comparing((Network network) -> network.spec().isIngress())
            .thenComparing(network -> stack.isEmpty() || !stack.equals(stackOf(network)))
            .thenComparing(network -> network.spec().isInternal())
            .thenComparing(Network::name);
    return task.task().attachmentsOrEmpty().stream()
        .sorted(Comparator.comparing(NetworkAttachment::network, order))
        .toList();
  }

  /** Returns the attachment's driver options, with the name of its interface. */
  static Map<String, String> namedOptions(AssignedTask task, NetworkAttachment attachment) {
    List<NetworkAttachment> all = ordered(task);
    Set<String> chosen =
        all.stream().flatMap(on -> chosenName(on).stream()).collect(Collectors.toSet());
    int place = all.stream().filter(TaskInterfaces::isUnnamed).toList().indexOf(attachment);
    Map<String, String> options = new TreeMap<>(attachment.driverOpts().orElse(Map.of()));
    if (place >= 0 && all.size() > 1 && all.stream().noneMatch(TaskInterfaces::isOfPlugin)) {
      List<String> free =
          IntStream.range(0, all.size())
              .mapToObj(number -> "eth" + number)
              .filter(name -> !chosen.contains(name))
              .toList();
      options.put(INTERFACE_NAME, free.get(place));
    }
    return options;
  }

  /** The engine names a plugin's interface, and might take a name that is given to another. */
  private static boolean isOfPlugin(NetworkAttachment on) {
    return !TaskNetworks.driver(on.network()).matches("overlay|bridge|macvlan|ipvlan");
  }

  private static boolean isUnnamed(NetworkAttachment on) {
    return chosenName(on).isEmpty()
        && on.network().spec().driverConfiguration().flatMap(Driver::options).stream()
            .noneMatch(options -> options.containsKey(PREFIX));
  }

  private static Optional<String> chosenName(NetworkAttachment on) {
    return on.driverOpts().map(options -> options.get(INTERFACE_NAME));
  }

  private static Optional<String> stackOf(Network network) {
    return Optional.ofNullable(network.spec().labelsOrEmpty().get(Labels.STACK));
  }
}
