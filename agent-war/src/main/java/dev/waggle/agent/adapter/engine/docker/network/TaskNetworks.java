package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.agent.core.localnet.ServiceAliases;
import dev.waggle.agent.core.localnet.StackLinks;
import dev.waggle.agent.core.network.Keepalive;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Puts the container of a task on the swarm's networks. Calls may be repeated, on any thread. */
public final class TaskNetworks {
  /** Temporary errors. "Address" is capitalized for a container IP, but not for a host port. */
  private static final Pattern TEMPORARY_ERROR =
      Pattern.compile(
          "(^|: )Address already in use$|network \\S+ (not found|is ambiguous)"
              + "|[Nn]o such network|could not find a network matching");

  private final NetworkMode mode;
  private final EngineQueries queries;
  private final NetworkRequests requests;
  private final OnDemandNetworks onDemand;
  private final TaskDns dns;
  private volatile Runnable checkNeeded = () -> {};

  /** Empty but in local mode. */
  private volatile NetworkTable table = NetworkTable.EMPTY;

  public TaskNetworks(
      NetworkMode mode, EngineQueries queries, NetworkRequests requests, TaskDns dns) {
    this.mode = mode;
    this.dns = dns;
    this.queries = queries;
    this.requests = requests;
    this.onDemand = new OnDemandNetworks(queries, requests);
  }

  /** Whether the task uses a network other than host, none and bridge. */
  public static boolean areNeededBy(AssignedTask task) {
    return task.task().attachmentsOrEmpty().stream().anyMatch(a -> !isPredefined(a.network()));
  }

  /** Makes the failure retryable if a network was just pruned or an address is still in use. */
  public static EngineFailure classify(AssignedTask task, EngineFailure failure) {
    return areNeededBy(task) && TEMPORARY_ERROR.matcher(failure.text()).find()
        ? EngineFailure.unclear(failure.text(), failure)
        : failure;
  }

  static EngineFailure notReady(Network network) {
    return EngineFailure.unclear("network " + network.name() + " is not on this node yet");
  }

  static String driver(Network network) {
    return Stream.of(network.driverState(), network.spec().driverConfiguration())
        .flatMap(driver -> driver.flatMap(Driver::name).stream())
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse(OverlayLabels.DRIVER);
  }

  public NetworkMode mode() {
    return mode;
  }

  /**
   * Creates the container and returns its id. All networks go into the request, since engines 28.0
   * to 29.2 ignore the MAC address in a later connect. Engines before 25 take only one.
   */
  public String create(AssignedTask task, CreateContainerCmd request) {
    List<EngineNetwork> all = queries.networks();
    List<ContainerEndpoint> endpoints = endpoints(task, all);
    boolean allAtCreate = endpoints.size() == 1 || queries.supportsApi("1.44");
    List<ContainerEndpoint> initial = allAtCreate ? endpoints : endpoints.subList(0, 1);
    if (mode != NetworkMode.MESH) {
      return requests.createContainer(request, initial);
    }
    HostConfig host = Objects.requireNonNull(request.getHostConfig());
    if (endpoints.size() > 1 && endpoints.stream().anyMatch(ContainerEndpoint::ingress)) {
      // Requests arrive on ingress, and replies may leave by another network. A container inherits
      // the host's reverse path filter, and a strict one would drop those requests.
      addSysctls(host, Map.of("net.ipv4.conf.all.rp_filter", "2"));
    }
    if (task.task().attachmentsOrEmpty().stream()
        .map(NetworkAttachment::network)
        .anyMatch(network -> !isPredefined(network) && hasServiceNames(network))) {
      addSysctls(
          host, Keepalive.defaults(task.spec().containerOrEmpty().sysctls().orElse(Map.of())));
    }
    return dns.create(task, host, all, () -> requests.createContainer(request, initial));
  }

  /**
   * Connects a container that has not started to all its networks. One of them may have been pruned
   * and made again since the container was made, even under another name.
   */
  public void connect(AssignedTask task, String container) {
    List<ContainerEndpoint> wanted = endpoints(task, queries.networks());
    Optional<JsonNode> inspection = queries.container(container).map(ContainerEndpoint::allOf);
    if (inspection.isEmpty()) {
      return; // the start will report the missing container
    }
    dns.writeHosts(task, container);
    JsonNode current = inspection.get();
    for (Map.Entry<String, JsonNode> endpoint : current.properties()) {
      String network = endpoint.getKey();
      if (wanted.stream().noneMatch(own -> own.network().equals(network) && own.isAmong(current))) {
        requests.disconnect(container, network);
      }
    }
    wanted.stream()
        .filter(own -> !own.isAmong(current))
        .forEach(own -> requests.connect(container, own));
  }

  /** Sets the listener that is called, on any thread, when the bridges need a check at once. */
  public void onCheckNeeded(Runnable listener) {
    checkNeeded = listener;
  }

  /** Requests a bridge check if the inspected container needs one. Runs after each start. */
  public void check(JsonNode inspection) {
    if (mode == NetworkMode.MESH
        && (ContainerEndpoint.allOf(inspection)
                .valueStream()
                .anyMatch(ContainerEndpoint::hasWrongAddress)
            || !inspection.at("/HostConfig/PortBindings").isEmpty()
            // Older versions set no fallback nameserver, so the swarm's resolver must forward.
            || inspection.at("/HostConfig/Dns").size() == 1)) {
      checkNeeded.run();
    }
  }

  void linkBy(NetworkTable latest) {
    table = latest;
  }

  public void removeDnsFiles(TaskId task) {
    dns.remove(task);
  }

  HostsOverrides overrides() {
    return dns.overrides();
  }

  public OnDemandNetworks onDemand() {
    return onDemand;
  }

  public void removeUnused() {
    onDemand.sweep();
  }

  private List<ContainerEndpoint> endpoints(AssignedTask task, List<EngineNetwork> all) {
    boolean addsAliases = mode == NetworkMode.LOCAL && getsAliasesAtCreate(task);
    boolean takesNames = queries.supportsApi("1.48");
    List<ContainerEndpoint> endpoints = new ArrayList<>();
    for (NetworkAttachment attachment : task.task().attachmentsOrEmpty()) {
      EngineNetwork network = engineNetwork(attachment, all);
      endpoints.add(
          new ContainerEndpoint(
              network.name(),
              network.id(),
              address(attachment),
              network.ipv6(),
              attachment.network().spec().isIngress(),
              addsAliases && hasServiceNames(attachment.network())
                  ? ServiceAliases.of(task.serviceName(), attachment.aliases().orElse(List.of()))
                  : List.of(),
              table.members().stream()
                  .filter(row -> row.id().equals(task.id().value()))
                  .flatMap(row -> StackLinks.of(table, row, attachment.network().id()).stream())
                  .toList(),
              takesNames
                  ? TaskInterfaces.namedOptions(task, attachment)
                  : attachment.driverOpts().orElse(Map.of())));
    }
    return endpoints;
  }

  private EngineNetwork engineNetwork(NetworkAttachment attachment, List<EngineNetwork> all) {
    Network network = attachment.network();
    if (isPredefined(network)) {
      return all.stream()
          .filter(own -> own.name().equals(network.name()))
          .findFirst()
          .orElseThrow(() -> EngineFailure.fatal("the engine has no network " + network.name()));
    }
    if (!isOverlay(network)) {
      return onDemand.provide(network);
    }
    long address = Ipv4.number(address(attachment).orElseThrow(() -> notReady(network)));
    EngineNetwork found =
        EngineNetwork.find(network.id(), all)
            .filter(own -> Subnet.parse(own.subnet()).filter(s -> s.contains(address)).isPresent())
            .orElseThrow(() -> notReady(network));
    if (removeIfBlocked(found)) {
      checkNeeded.run();
      throw notReady(network);
    }
    return found;
  }

  /**
   * Removes a bridge created before engine 28, whose firewall blocks it, so that it is recreated
   * before a task occupies it. If the engine refuses, it is in use already, and the task joins it.
   */
  private boolean removeIfBlocked(EngineNetwork bridge) {
    return !BridgeSpec.isUnprotected(bridge)
        && BridgeSpec.mustBeUnprotected(mode, queries)
        && !StandaloneMembers.anyNeeds(bridge, queries)
        && requests.remove(bridge);
  }

  /** Those of the spec win. */
  private static void addSysctls(HostConfig host, Map<String, String> defaults) {
    Map<String, String> sysctls = new TreeMap<>(defaults);
    Optional.ofNullable(host.getSysctls()).ifPresent(sysctls::putAll);
    host.withSysctls(sysctls);
  }

  /**
   * Whether the container gets its aliases at creation. Adding them later needs a reconnect, which
   * is worth it only to wait for a health check, and would close the container's host ports.
   */
  private boolean getsAliasesAtCreate(AssignedTask task) {
    if (task.ports().stream().anyMatch(port -> port.publishModeOrDefault() == PublishMode.HOST)) {
      return true;
    }
    String image = new ContainerSpecTranslator(task).image().name();
    return task.spec()
        .containerOrEmpty()
        .healthcheck()
        .flatMap(Healthcheck::test)
        .flatMap(test -> test.stream().findFirst())
        .or(() -> queries.image(image).map(i -> i.at("/Config/Healthcheck/Test/0").asText("")))
        .filter(kind -> kind.startsWith("CMD"))
        .isEmpty();
  }

  private static Optional<String> address(NetworkAttachment attachment) {
    return attachment.addresses().stream().findFirst().map(Ipv4::withoutLength);
  }

  private static boolean hasServiceNames(Network network) {
    return isOverlay(network) && !network.spec().isIngress();
  }

  static boolean isOverlay(Network network) {
    return driver(network).equals(OverlayLabels.DRIVER);
  }

  static boolean isPredefined(Network network) {
    return ContainerSpecTranslator.PREDEFINED_NETWORKS.contains(network.name());
  }
}
