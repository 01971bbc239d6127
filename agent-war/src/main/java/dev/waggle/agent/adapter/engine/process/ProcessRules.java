package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.DnsConfig;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.Limit;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which tasks can run as a process. The error names each unsupported setting. */
final class ProcessRules {
  static final String HOST = "host";

  private ProcessRules() {}

  /** Returns the spec's command and arguments. The image's entrypoint is not used. */
  static List<String> command(AssignedTask task) {
    ContainerSpec container = container(task);
    return Stream.concat(
            container.command().orElse(List.of()).stream().dropWhile(String::isEmpty),
            container.args().orElse(List.of()).stream())
        .toList();
  }

  static ContainerSpec container(AssignedTask task) {
    return task.spec().containerOrEmpty();
  }

  static void validate(AssignedTask task) {
    if (task.spec().containerSpec().isEmpty()) {
      throw EngineFailure.fatal("process runtime supports only tasks with a container spec");
    }
    if (StoredImageName.isReserved(container(task).imageOrEmpty())) {
      throw EngineFailure.fatal(
          "process runtime runs no stored image: start the node beside a Docker Engine (--runtime docker)");
    }
    if (command(task).isEmpty()) {
      throw EngineFailure.fatal(
          "process runtime needs a command: add one after the image's name. To run the image"
              + " itself, start the node beside a Docker Engine (--runtime docker)");
    }
    List<String> unsupported = unsupported(task);
    if (!unsupported.isEmpty()) {
      // Short, because docker service ps shows only the first 30 characters.
      throw EngineFailure.fatal("process runtime has no " + String.join(", no ", unsupported));
    }
    task.ports().forEach(port -> requirePort(port, !ProcessNetworks.overlays(task).isEmpty()));
    for (String variable : container(task).env().orElse(List.of())) {
      requireName(variable.split("=", 2)[0]);
    }
  }

  static List<PortConfig> hostPorts(AssignedTask task) {
    return task.ports().stream().filter(ProcessRules::isHostMode).toList();
  }

  private static boolean isHostMode(PortConfig port) {
    return port.publishModeOrDefault() == PublishMode.HOST;
  }

  /** A host-mode port is not forwarded. It only declares that the process listens there. */
  private static void requirePort(PortConfig port, boolean inNamespace) {
    long target = port.targetPortOrZero();
    if (inNamespace && isHostMode(port)) {
      throw EngineFailure.fatal(
          "a process on an overlay network cannot listen on its host: leave out mode=host for port "
              + target);
    }
    if (!inNamespace && (!isHostMode(port) || port.publishedPortOrZero() != target)) {
      throw EngineFailure.fatal(
          "a process listens directly on the host, so its port cannot be mapped: use --publish mode=host,published="
              + target
              + ",target="
              + target);
    }
  }

  /** The host network needs no support: a process without networks runs there anyway. */
  private static boolean isOnlyOnHost(AssignedTask task) {
    return task.task().attachmentsOrEmpty().stream()
        .map(one -> one.network().name())
        .toList()
        .equals(List.of(HOST));
  }

  private static long namedOverlays(AssignedTask task) {
    return ProcessNetworks.overlays(task).stream()
        .filter(overlay -> !overlay.network().spec().isIngress())
        .count();
  }

  private static List<String> unsupported(AssignedTask task) {
    ContainerSpec c = container(task);
    List<String> names = new ArrayList<>();
    addIf(names, "run options", task.run().isPresent());
    addIf(names, "mounts", !c.mountsOrEmpty().isEmpty());
    addIf(names, "limits", task.spec().resources().filter(ProcessRules::hasLimits).isPresent());
    addIf(
        names,
        "non-overlay networks",
        task.spec().networksOrEmpty().size() > namedOverlays(task) && !isOnlyOnHost(task));
    addIf(names, "health checks", c.healthcheck().filter(ProcessRules::isEnabled).isPresent());
    addIf(names, "secrets", !c.secretsOrEmpty().isEmpty());
    addIf(names, "configs", !c.configsOrEmpty().isEmpty());
    addIf(names, "privileges", c.privileges().filter(ProcessRules::isSet).isPresent());
    addIf(names, "capabilities", any(c.capabilityAdd()) || any(c.capabilityDrop()));
    addIf(names, "sysctls", !c.sysctls().orElse(Map.of()).isEmpty());
    addIf(names, "ulimits", any(c.ulimits()));
    addIf(names, "groups", any(c.groups()));
    addIf(names, "hosts", any(c.hosts()));
    addIf(names, "DNS settings", c.dnsConfig().filter(ProcessRules::isSet).isPresent());
    addIf(names, "read-only root", c.readOnly().orElse(false));
    addIf(names, "terminal", c.tty().orElse(false));
    addIf(names, "open standard input", c.openStdin().orElse(false));
    return names;
  }

  private static void addIf(List<String> names, String name, boolean isUsed) {
    if (isUsed) {
      names.add(name);
    }
  }

  private static boolean hasLimits(ResourceRequirements resources) {
    Optional<Limit> limits = resources.limits();
    return limits
        .filter(l ->
            l.nanoCpus().orElse(0L) > 0
                || l.memoryBytes().orElse(0L) > 0
                || l.pids().orElse(0L) > 0)
        .isPresent();
  }

  private static boolean isEnabled(Healthcheck check) {
    List<String> test = check.test().orElse(List.of());
    return !test.isEmpty() && !test.getFirst().equals("NONE");
  }

  private static boolean isSet(Privileges p) {
    return p.credentialSpec().isPresent()
        || p.selinuxContext().isPresent()
        || p.seccomp().isPresent()
        || p.appArmor().isPresent()
        || p.noNewPrivileges().orElse(false);
  }

  private static boolean isSet(DnsConfig dns) {
    return any(dns.nameservers()) || any(dns.search()) || any(dns.options());
  }

  private static boolean any(Optional<? extends Collection<?>> values) {
    return values.filter(v -> !v.isEmpty()).isPresent();
  }

  private static void requireName(String name) {
    if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
      throw EngineFailure.fatal(
          "process runtime does not support the environment variable name '" + name + "'");
    }
  }
}
