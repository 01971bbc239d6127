package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.site.Site;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the code of a stack reaches beyond the stack. What is not known to be less counts as root.
 */
public final class StackReach {
  private static final int MAX_SHOWN = 5;

  /** The fields that reach nothing, and those that are judged by their values. */
  private static final Pattern KNOWN =
      Pattern.compile(
          "(Labels|ContainerLabels|Hostname|User|Groups|ReadOnly|Hosts|DNSConfig|Sysctls|CapabilityDrop"
              + "|Ulimits|OomScoreAdj|Placement|LogDriver|EndpointSpec\\.Mode|Privileges\\.NoNewPrivileges"
              + "|Mounts|Networks|Ports|Secrets|Configs|CapabilityAdd)(\\..*)?");

  /** Docker's default ones, and two for databases. */
  private static final Set<String> PLAIN_CAPABILITIES =
      Set.of(
          ("AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE NET_RAW SETFCAP"
                  + " SETGID SETPCAP SETUID SYS_CHROOT IPC_LOCK SYS_NICE")
              .split(" "));

  private record Item(String text, boolean isRoot) {}

  private final List<Item> items = new ArrayList<>();
  private final FixedFields fixed;
  private final RootPaths paths;

  private StackReach(Stack stack) {
    StackKey key = new StackKey(stack.name(), "");
    fixed = new FixedFields(new Ownership(key, stack, stack.state(), DataScan.NONE));
    paths = new RootPaths(stack);
    stack.services().forEach(this::add);
  }

  /** Returns a line for each thing, such as {@code shop_web: the network web}. */
  public static List<String> of(Stack stack) {
    return new StackReach(stack).items.stream().map(Item::text).distinct().toList();
  }

  static List<String> rootOf(Stack stack) {
    return new StackReach(stack)
        .items.stream().filter(Item::isRoot).map(Item::text).distinct().toList();
  }

  public static void requireNoRoot(Stack stack) {
    List<String> root = rootOf(stack);
    if (!root.isEmpty()) {
      throw new RejectedException(
          Rejection.forbidden(
              "new code in stack %s would be root on a node, so a key cannot deploy it (%s). Move that into another stack, or deploy as an administrator"
                  .formatted(
                      stack.name(), String.join("; ", root.stream().limit(MAX_SHOWN).toList()))));
    }
  }

  private void add(Service service) {
    ServiceSpec spec = fixed.of(service.spec());
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    Site.of(service.spec()).forEach(site -> add(service, "the site " + site.host(), false));
    spec.portsOrEmpty()
        .forEach(port -> add(service, "the port " + port.publishedPortOrZero(), false));
    spec.taskNetworks().stream()
        .flatMap(on -> on.target().stream())
        .forEach(name -> add(service, "the network " + name, name.equals("host")));
    container.mountsOrEmpty().forEach(mount -> add(service, mount));
    Stream.concat(
            container.secretsOrEmpty().stream()
                .map(it -> "the secret " + it.secretName().orElse("")),
            container.configsOrEmpty().stream()
                .map(it -> "the config " + it.configName().orElse("")))
        .forEach(text -> add(service, text, false));
    container.capabilityAdd().orElse(List.of()).stream()
        .filter(name -> !PLAIN_CAPABILITIES.contains(name.replaceFirst("^CAP_", "")))
        .forEach(name -> add(service, "the capability " + name, true));
    if (service.policies().run().filter(RunOptions::needOptIn).isPresent()) {
      add(service, "the options " + spec.labelsOrEmpty().get(Label.RUN.key()), true);
    }
    fixed.allDiffering(FixedFields.NOTHING, service.spec()).stream()
        .filter(KNOWN.asMatchPredicate().negate())
        .forEach(field -> add(service, "the field " + field, true));
  }

  private void add(Service service, Mount mount) {
    RootPaths.of(service, mount)
        .ifPresentOrElse(
            path -> add(service, "the path " + path, paths.isRoot(path, mount.isWritable())),
            () -> mount.source().ifPresent(name -> add(service, "the volume " + name, false)));
  }

  private void add(Service service, String what, boolean isRoot) {
    items.add(new Item(Printable.line(Printable.cut(service.name() + ": " + what, 200)), isRoot));
  }
}
