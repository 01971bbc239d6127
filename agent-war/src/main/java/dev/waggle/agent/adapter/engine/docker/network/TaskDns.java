package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.files.ContainerSecurity;
import dev.waggle.agent.adapter.engine.docker.translate.HostsFile;
import dev.waggle.agent.adapter.engine.docker.translate.MountTranslator;
import dev.waggle.agent.core.content.FileTargets;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.DnsConfig;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.node.Threads;
import dev.waggle.node.dns.ContainerDns;
import dev.waggle.node.dns.ContainerDns.Overlay;
import dev.waggle.node.dns.EngineDns;
import dev.waggle.node.dns.HostDns;
import dev.waggle.node.dns.ResolvConf;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How the container of a task resolves names in mesh mode: its nameservers, and the files in {@code
 * /etc} that the engine would get wrong. The files last as long as the container, since even {@code
 * docker cp} needs them. Calls may be repeated, on any thread.
 */
public final class TaskDns {
  private static final Logger LOG = System.getLogger(TaskDns.class.getName());
  static final String HOSTS = "hosts";
  private static final String RESOLV_CONF = "resolv.conf";
  private static final int SHORT_ID = 12;

  private final EngineQueries queries;
  private final Path directory;
  private final Supplier<Optional<JsonNode>> info;
  private final HostsOverrides overrides;
  private final EngineDns engine = new EngineDns();

  /**
   * @param directory gets a directory for each task with such files
   * @param info the cached {@code /info} response; that call is as slow as a container create
   */
  public TaskDns(EngineQueries queries, Path directory, Supplier<Optional<JsonNode>> info) {
    this.info = info;
    this.queries = queries;
    this.directory = directory.toAbsolutePath();
    this.overrides = new HostsOverrides(this.directory, Threads.perTask("waggle-hosts"));
  }

  HostsOverrides overrides() {
    return overrides;
  }

  /**
   * Fills in the request to create the container, and returns the container's id.
   *
   * @param send sends the request that {@code host} is a part of
   */
  String create(
      AssignedTask task, HostConfig host, List<EngineNetwork> networks, Supplier<String> send) {
    List<Mount> originalMounts = host.getMounts();
    fill(task, host, networks);
    try {
      return send.get();
    } catch (BadRequestException refused) {
      if (!String.valueOf(refused.getMessage()).contains(directory.toString())) {
        throw refused;
      }
      LOG.log(
          Level.WARNING,
          "the engine cannot mount files from {0}, so task {1} may find its ingress address under its host name: give the data directory the same path as on the engine''s host",
          directory,
          task.task().id());
      host.withMounts(originalMounts);
      return send.get();
    }
  }

  private void fill(AssignedTask task, HostConfig host, List<EngineNetwork> networks) {
    List<NetworkAttachment> attachments = task.task().attachmentsOrEmpty();
    List<Overlay> overlays =
        attachments.stream().flatMap(attachment -> overlay(attachment, networks).stream()).toList();
    Map<String, String> files = new LinkedHashMap<>();
    if (overlays.stream().anyMatch(overlay -> !overlay.ingress())) {
      ContainerDns dns =
          ContainerDns.of(
              specResolvConf(task),
              HostDns.read(engine.read().resolver()),
              overlays,
              overlays.size() < attachments.size());
      boolean onlyBridges =
          attachments.stream()
              .allMatch(attachment ->
                  TaskNetworks.driver(attachment.network()).matches("overlay|bridge"));
      host.withDns(onlyBridges ? dns.relayedServers(overlays) : dns.servers());
      if (!dns.options().isEmpty()) {
        host.withDnsOptions(dns.options());
      }
      dns.resolvConf().ifPresent(text -> files.put(RESOLV_CONF, text));
    }
    // The engine's /etc/hosts maps the host name to the ingress address, which no peer reaches.
    // It also lists several networks in a random order, and programs announce the first.
    if ((overlays.stream().anyMatch(Overlay::ingress)
            || overlays.size() > 1
            || overrides.has(task.id()))
        && attachments.stream().anyMatch(TaskDns::isUserDefined)) {
      files.put(HOSTS, "");
    }
    files.keySet().removeIf(name -> hasMountAt(spec(task), "/etc/" + name));
    // These mounts could pass the create and fail each start: a remapped root cannot reach the
    // files, and the engine does not check the source of a bind with an SELinux label.
    if (!files.isEmpty() && info.get().filter(ContainerSecurity::hasAnyOption).isEmpty()) {
      mount(task, host, files);
    }
  }

  /** Writes /etc/hosts after the create, because the default host name is the container id. */
  void writeHosts(AssignedTask task, String container) {
    Path file = dirOf(task.task().id()).resolve(HOSTS);
    if (!Files.exists(file)) {
      return;
    }
    // Addresses that the engine assigns get no line. Its DNS resolves the host name to them.
    String text =
        HostsFile.of(
            spec(task)
                .hostname()
                .filter(name -> !name.isEmpty())
                .orElse(container.substring(0, Math.min(SHORT_ID, container.length()))),
            TaskInterfaces.ordered(task).stream()
                .filter(TaskDns::isUserDefined)
                .flatMap(HostsFile::addresses)
                .toList(),
            HostsFile.extraLines(task),
            this::hostGateways);
    try {
      overrides.write(task.id(), text);
    } catch (IOException e) {
      throw EngineFailure.temporary("writing " + file + ": " + e.getMessage(), e);
    }
  }

  void remove(TaskId task) {
    try {
      for (Path path :
          List.of(dirOf(task).resolve(HOSTS), dirOf(task).resolve(RESOLV_CONF), dirOf(task))) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw EngineFailure.temporary("deleting " + dirOf(task) + ": " + e.getMessage(), e);
    }
  }

  private void mount(AssignedTask task, HostConfig host, Map<String, String> files) {
    boolean readOnly = spec(task).readOnly().orElse(false);
    List<Mount> mounts = new ArrayList<>(Optional.ofNullable(host.getMounts()).orElse(List.of()));
    files.forEach((name, text) -> {
      Path file = create(dirOf(task.task().id()).resolve(name), text);
      mounts.add(MountTranslator.file(file, "/etc/" + name).withReadOnly(readOnly));
    });
    host.withMounts(mounts);
  }

  /** An existing file stays: an earlier call may have led to a container that runs by now. */
  private Path create(Path file, String text) {
    try {
      if (!Files.exists(file) || (Files.size(file) == 0 && !text.isEmpty())) {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, text);
      }
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
      return file;
    } catch (IOException e) {
      throw EngineFailure.temporary("creating " + file + ": " + e.getMessage(), e);
    }
  }

  private List<String> hostGateways() {
    List<String> configured = engine.read().hostGateways();
    return configured.isEmpty()
        ? queries.networks().stream()
            .filter(network -> network.name().equals("bridge"))
            .flatMap(TaskDns::gateway)
            .toList()
        : configured;
  }

  /** Defaults to the subnet's first address: in its first run an engine lists no gateway. */
  private static Stream<String> gateway(EngineNetwork network) {
    return network.gateway().isEmpty()
        ? Subnet.parse(network.subnet()).map(subnet -> Ipv4.text(subnet.first() + 1)).stream()
        : Stream.of(network.gateway());
  }

  private Path dirOf(TaskId task) {
    return directory.resolve(task.value());
  }

  private static Optional<Overlay> overlay(
      NetworkAttachment attachment, List<EngineNetwork> networks) {
    if (!TaskNetworks.isOverlay(attachment.network())) {
      return Optional.empty();
    }
    NetworkSpec spec = attachment.network().spec();
    return EngineNetwork.find(attachment.network().id(), networks)
        .map(own -> new Overlay(own.gateway(), own.subnet(), spec.isInternal(), spec.isIngress()));
  }

  private static boolean isUserDefined(NetworkAttachment attachment) {
    return !attachment.network().spec().isIngress()
        && !TaskNetworks.isPredefined(attachment.network());
  }

  private static boolean hasMountAt(ContainerSpec spec, String path) {
    return Stream.concat(
            spec.mountsOrEmpty().stream().flatMap(mount -> mount.target().stream()),
            FileTargets.of(spec).stream())
        .anyMatch(target -> (target + "/").replaceAll("/(\\.?/)+", "/").equals(path + "/"));
  }

  private static ResolvConf specResolvConf(AssignedTask task) {
    Function<Function<DnsConfig, Optional<List<String>>>, List<String>> setting =
        field -> spec(task).dnsConfig().flatMap(field).orElse(List.of());
    return new ResolvConf(
        setting.apply(DnsConfig::nameservers),
        setting.apply(DnsConfig::search),
        setting.apply(DnsConfig::options));
  }

  private static ContainerSpec spec(AssignedTask task) {
    return task.spec().containerOrEmpty();
  }
}
