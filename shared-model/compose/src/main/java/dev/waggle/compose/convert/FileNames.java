package dev.waggle.compose.convert;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the DNS names of a file's services by network, also of those that a deploy leaves out. */
final class FileNames {
  private FileNames() {}

  static Map<String, List<String>> of(Conversion stack, List<ServiceSpec> active) {
    Map<String, List<String>> names = new TreeMap<>();
    for (ServiceSpec spec : active) {
      for (NetworkAttachmentConfig on : spec.taskNetworks()) {
        names
            .computeIfAbsent(on.target().orElse(""), _ -> new ArrayList<>())
            .addAll(on.aliases().orElse(List.of()));
      }
    }
    stack.project.inactive().forEach(service -> addInactive(stack, service, names));
    return names;
  }

  /**
   * A profile often has a stand-in for what production finds elsewhere: a domain, or a service on
   * an external network. So it claims no domain, and nothing on a network that no copy shares.
   */
  private static void addInactive(Conversion stack, Node service, Map<String, List<String>> names) {
    boolean isOff = !stack.project.leftOut().contains(service);
    List<Node> uses = service.get("networks").map(Node::children).orElse(List.of());
    if (uses.isEmpty() && !service.has("network_mode")) {
      uses = List.of(service.withText("default"));
    }
    for (Node use : uses) {
      String key =
          service.get("networks").filter(all -> all.has(use.name())).isPresent()
              ? use.name()
              : use.text();
      Value definition = stack.root.get("networks").entries().getOrDefault(key, Value.absent(use));
      String network = Networks.nameOf(stack, key, definition);
      if (!isOff || Conversion.isExternal(definition) || definition.get("name").isPresent()) {
        Stream.of(
                Stream.of(service.name()),
                service.get("container_name").map(Node::text).stream(),
                use.get("aliases").map(Node::items).orElse(List.of()).stream().map(Node::text))
            .flatMap(each -> each)
            .filter(name -> !isOff || !name.contains("."))
            .forEach(names.computeIfAbsent(network, _ -> new ArrayList<>())::add);
      }
    }
  }
}
