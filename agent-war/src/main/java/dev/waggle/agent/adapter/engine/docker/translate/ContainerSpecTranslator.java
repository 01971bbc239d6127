package dev.waggle.agent.adapter.engine.docker.translate;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.Isolation;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports.Binding;
import com.github.dockerjava.api.model.Ulimit;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.core.content.FileTargets;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.Limit;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.AssignedTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Translates a task into the engine's container create request. */
public final class ContainerSpecTranslator {
  public static final Set<String> PREDEFINED_NETWORKS = Set.of("host", "none", "bridge");
  private static final int HIGHEST_PORT = 65_535;

  private final AssignedTask assigned;
  private final TaskSpec spec;
  private final ContainerSpec container;

  public ContainerSpecTranslator(AssignedTask assigned) {
    this.assigned = assigned;
    this.spec = assigned.spec();
    this.container = spec.containerOrEmpty();
  }

  /** Throws a fatal failure for a task that can never become a container. */
  public void validate() {
    if (container.imageOrEmpty().isEmpty()) {
      throw EngineFailure.fatal("dockerexec: image required");
    }
    container.mountsOrEmpty().forEach(MountTranslator::validate);
    hostPorts().forEach(ContainerSpecTranslator::validate);
  }

  private static void validate(PortConfig port) {
    long highest = Math.max(port.targetPortOrZero(), port.publishedPortOrZero());
    if (highest > HIGHEST_PORT) {
      throw EngineFailure.fatal("invalid port " + highest + ": must not exceed " + HIGHEST_PORT);
    }
  }

  /** Throws a fatal failure if the task uses a network other than host, none and bridge. */
  public void requirePredefinedNetworks() {
    for (String network : networks()) {
      if (!PREDEFINED_NETWORKS.contains(network)) {
        throw EngineFailure.fatal("network " + network + " cannot be reached from this node");
      }
    }
  }

  public ImageRef image() {
    return ImageRef.of(container.imageOrEmpty());
  }

  /** Where the container sees the files of its secrets and configs. */
  public List<String> fileTargets() {
    return FileTargets.of(container);
  }

  /**
   * Fills in a request to make the container.
   *
   * @param files on this host, one for each of {@link #fileTargets()}
   * @param selinux whether the engine must label them for the container
   * @param staysMissing whether a bind's source is missing, and the engine ignores {@code
   *     CreateMountpoint}
   */
  public void fill(
      CreateContainerCmd request,
      List<Path> files,
      boolean selinux,
      Predicate<String> staysMissing) {
    request.withName(ContainerName.of(assigned)).withLabels(ContainerName.labels(assigned));
    fillCommand(request);
    fillEnvironment(request);
    container.dir().ifPresent(request::withWorkingDir);
    container.user().ifPresent(request::withUser);
    container.hostname().filter(h -> !h.isEmpty()).ifPresent(request::withHostName);
    container.tty().ifPresent(request::withTty);
    container.openStdin().ifPresent(request::withStdinOpen);
    if (OneOff.is(assigned.serviceLabels())) {
      request.withStdInOnce(true); // or the command would never see the end of its input
    }
    container.stopSignal().filter(s -> !s.isEmpty()).ifPresent(request::withStopSignal);
    container.healthcheck().ifPresent(check -> request.withHealthcheck(healthCheck(check)));
    // An engine that shuts down stops its containers itself, with this timeout.
    StopRule.of(assigned).seconds().ifPresent(request::withStopTimeout);
    List<PortBinding> ports = hostPorts().stream().map(ContainerSpecTranslator::binding).toList();
    request.withExposedPorts(ports.stream().map(PortBinding::getExposedPort).distinct().toList());
    request.withHostConfig(hostConfig(ports, files, selinux, staysMissing));
  }

  /** Appends the variables for the task's generic resources to those of the spec. */
  private void fillEnvironment(CreateContainerCmd request) {
    List<String> variables = new ArrayList<>(container.env().orElse(List.of()));
    variables.addAll(
        ResourceVariables.variables(assigned.task().genericResources().orElse(List.of())));
    if (!variables.isEmpty()) {
      request.withEnv(variables);
    }
  }

  private void fillCommand(CreateContainerCmd request) {
    List<String> command = container.command().orElse(List.of());
    if (!command.isEmpty()) {
      request.withEntrypoint(command);
    }
    container.args().filter(args -> !args.isEmpty()).ifPresent(request::withCmd);
  }

  private HostConfig hostConfig(
      List<PortBinding> ports, List<Path> files, boolean selinux, Predicate<String> staysMissing) {
    HostConfig host = new HostConfig().withPortBindings(ports);
    container.groups().ifPresent(host::withGroupAdd);
    container.init().ifPresent(host::withInit);
    container.readOnly().ifPresent(host::withReadonlyRootfs);
    container.sysctls().ifPresent(host::withSysctls);
    MountTranslator.setRaw(host, "OomScoreAdj", container.oomScoreAdj());
    MountTranslator.setRaw(host, "ConsoleSize", OneOff.size(assigned.serviceLabels()));
    List<Mount> mounts = new ArrayList<>();
    List<String> binds = new ArrayList<>();
    for (var mount : container.mountsOrEmpty()) {
      Optional<String> bind = MountTranslator.creatingBind(mount);
      if (bind.isPresent() && staysMissing.test(mount.source().orElse(""))) {
        binds.add(bind.get());
      } else {
        mounts.add(MountTranslator.translate(mount));
      }
    }
    for (int index = 0; index < files.size(); index++) {
      if (selinux) {
        binds.add(MountTranslator.labelledFile(files.get(index), fileTargets().get(index)));
      } else {
        mounts.add(MountTranslator.payload(files.get(index), fileTargets().get(index)));
      }
    }
    host.withMounts(mounts);
    MountTranslator.setRaw(host, "Binds", Optional.of(binds).filter(some -> !some.isEmpty()));
    host.withUlimits(
        container.ulimits().orElse(List.of()).stream()
            .map(u -> new Ulimit(u.name().orElse(""), u.soft().orElse(0L), u.hard().orElse(0L)))
            .toList());
    host.withIsolation(isolation());
    networks().stream().findFirst().ifPresent(host::withNetworkMode);
    fillHostsAndDns(host);
    fillLimits(host);
    SecurityTranslator.fill(host, container);
    assigned
        .run()
        .ifPresent(run ->
            RunTranslator.fill(host, run, assigned.task().genericResources().orElse(List.of())));
    spec.logDriver().ifPresent(driver -> fillLogDriver(host, driver));
    return host;
  }

  /** Sends "default" for an unset isolation, because the engine stores the value verbatim. */
  private Isolation isolation() {
    String wanted = container.isolation().orElse("");
    return Stream.of(Isolation.values())
        .filter(known -> known.getValue().equals(wanted))
        .findFirst()
        .orElse(Isolation.DEFAULT);
  }

  private void fillHostsAndDns(HostConfig host) {
    List<String> hosts = HostsFile.extraLines(assigned);
    if (!hosts.isEmpty()) {
      host.withExtraHosts(
          hosts.stream().flatMap(ContainerSpecTranslator::extraHosts).toArray(String[]::new));
    }
    container
        .dnsConfig()
        .ifPresent(dns -> {
          dns.nameservers().ifPresent(host::withDns);
          dns.search().ifPresent(host::withDnsSearch);
          dns.options().ifPresent(host::withDnsOptions);
        });
  }

  /** Reservations are the scheduler's and do not reach the container. */
  private void fillLimits(HostConfig host) {
    Optional<Limit> limits = spec.resources().flatMap(ResourceRequirements::limits);
    limits.flatMap(Limit::nanoCpus).filter(n -> n > 0).ifPresent(host::withNanoCPUs);
    limits.flatMap(Limit::pids).filter(n -> n > 0).ifPresent(host::withPidsLimit);
    spec.resources()
        .flatMap(ResourceRequirements::memorySwappiness)
        .ifPresent(host::withMemorySwappiness);
    limits
        .flatMap(Limit::memoryBytes)
        .filter(bytes -> bytes > 0)
        .ifPresent(bytes -> {
          host.withMemory(bytes);
          spec.resources()
              .flatMap(ResourceRequirements::swapBytes)
              .ifPresent(
                  swap -> host.withMemorySwap(swap < 0 || bytes + swap < 0 ? -1 : bytes + swap));
        });
  }

  public List<PortConfig> hostPorts() {
    return assigned.ports().stream()
        .filter(port -> port.publishModeOrDefault() == PublishMode.HOST)
        .toList();
  }

  /** Returns the network names. Prefers the attachments, because the spec holds only ids. */
  public List<String> networks() {
    List<NetworkAttachment> attachments = assigned.task().attachmentsOrEmpty();
    if (!attachments.isEmpty()) {
      return attachments.stream().map(a -> a.network().name()).toList();
    }
    return spec.networksOrEmpty().stream()
        .map(NetworkAttachmentConfig::target)
        .flatMap(Optional::stream)
        .toList();
  }

  private static PortBinding binding(PortConfig port) {
    ExposedPort exposed =
        new ExposedPort(
            Math.toIntExact(port.targetPortOrZero()),
            InternetProtocol.parse(port.protocolOrDefault().apiName()));
    Binding binding =
        port.publishedPortOrZero() == 0
            ? Binding.empty()
            : Binding.bindPort(Math.toIntExact(port.publishedPortOrZero()));
    return new PortBinding(binding, exposed);
  }

  /** From {@code IP name [aliases]} to one {@code name:IP} for each name. */
  private static Stream<String> extraHosts(String line) {
    List<String> parts = List.of(line.trim().split("\\s+"));
    return parts.size() < 2
        ? Stream.of(line)
        : parts.stream().skip(1).map(name -> name + ":" + parts.getFirst());
  }

  private static HealthCheck healthCheck(Healthcheck check) {
    HealthCheck translated = new HealthCheck();
    check.test().ifPresent(translated::withTest);
    check.interval().map(Duration::toNanos).ifPresent(translated::withInterval);
    check.timeout().map(Duration::toNanos).ifPresent(translated::withTimeout);
    check.startPeriod().map(Duration::toNanos).ifPresent(translated::withStartPeriod);
    check.startInterval().map(Duration::toNanos).ifPresent(translated::withStartInterval);
    MountTranslator.setRaw(translated, "Retries", check.retries());
    return translated;
  }

  private static void fillLogDriver(HostConfig host, Driver driver) {
    Map<String, Object> config =
        Map.of("Type", driver.name().orElse(""), "Config", driver.options().orElse(Map.of()));
    MountTranslator.setRaw(host, "LogConfig", Optional.of(config));
  }

  /**
   * Refuses a mount that the engine would give more access than the spec allows.
   *
   * @param api the engine's newest version; asked only if it matters
   */
  public void requireEngineSupport(Supplier<Optional<ApiVersion>> api) {
    boolean subpath =
        container.mountsOrEmpty().stream()
            .flatMap(mount -> mount.volumeOptions().flatMap(options -> options.subpath()).stream())
            .anyMatch(path -> !path.isEmpty());
    if (subpath && api.get().filter(version -> version.isBelow("1.45")).isPresent()) {
      throw EngineFailure.fatal(
          "volume-subpath needs Docker Engine 26 or newer on the task's node");
    }
    boolean recursive =
        container.mountsOrEmpty().stream()
            .flatMap(mount -> mount.bindOptions().stream())
            .anyMatch(options -> options.readOnlyForceRecursive().orElse(false));
    if (recursive && api.get().filter(version -> version.isBelow("1.44")).isPresent()) {
      throw EngineFailure.fatal(
          "bind-recursive=readonly needs Docker Engine 25 or newer on the task's node");
    }
  }
}
