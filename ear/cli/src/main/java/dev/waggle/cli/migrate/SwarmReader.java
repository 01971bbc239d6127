package dev.waggle.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.VolumeInspect;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.network.NetworkSpec;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Reads a swarm through a manager's socket. Only this class uses Docker's socket, and it sends only
 * GET. Paths have no API version, so that each engine answers with all its fields.
 */
final class SwarmReader {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private record Info(Membership swarm) {}

  private record Membership(
      String localNodeState, boolean controlAvailable, String error, Inventory.Swarm cluster) {}

  private record VolumesBody(List<VolumeInspect> volumes) {}

  private record IdOnly(String id) {}

  private record Task(
      String id,
      Instant createdAt,
      long slot,
      String nodeId,
      Status status,
      List<Attachment> networksAttachments) {
    String slotOrNode() {
      return slot == 0 ? nodeId : Long.toString(slot);
    }

    boolean isRunning() {
      return status.state().equals("running");
    }
  }

  private record Status(String state, Container containerStatus) {}

  private record Container(String containerId) {}

  private record Attachment(TaskNetwork network) {}

  private record TaskNetwork(String id, NetworkSpec spec) {}

  private final Path socket;
  private final Connection docker;

  SwarmReader(Path socket) {
    this.socket = socket;
    this.docker = new Connection.Local(socket, TIMEOUT, Optional.of(this::failure));
  }

  /** Reads all objects except tasks. */
  Inventory readObjects() {
    Inventory.Swarm swarm = swarm();
    // Read services first: the objects that they use cannot be removed meanwhile.
    List<Service> services =
        sorted("/services?status=true", Service.class, Service::name).stream()
            .map(Service::withoutPreviousSpec)
            .toList();
    return new Inventory(
        swarm,
        sorted("/nodes", Node.class, Node::hostname),
        sorted("/networks", NetworkInspect.class, NetworkInspect::name).stream()
            .filter(network -> network.scope().equals("swarm"))
            .filter(net -> !net.labels().orElse(Map.of()).containsKey(OverlayLabels.EXTENSION))
            .toList(),
        predefined(),
        sorted("/configs", Config.class, config -> config.spec().nameOrEmpty()),
        sorted("/secrets", Secret.class, secret -> secret.spec().nameOrEmpty()),
        services,
        List.of(),
        volumes());
  }

  private List<VolumeInspect> volumes() {
    return docker.get("/volumes", VolumesBody.class).volumes().stream()
        .filter(volume -> volume.clusterVolume().isPresent())
        .sorted(comparing(VolumeInspect::name))
        .toList();
  }

  /**
   * Reads all objects, plus facts found only in tasks: where volumes and secrets are, and the
   * options of networks with a local driver, which a manager omits from the network itself.
   */
  Inventory readWithTasks() {
    Inventory base = readObjects();
    List<Inventory.PlacedTask> placed = new ArrayList<>();
    Map<String, NetworkSpec> specs = new TreeMap<>();
    for (Service service : base.services()) {
      if (needsTasks(service, base)) {
        String filter = "{\"service\":{\"" + service.key() + "\":true}}";
        List<Task> tasks =
            docker.list("/tasks?filters=" + URLEncoder.encode(filter, UTF_8), Task.class);
        placed.addAll(placedTasks(service, tasks, base));
        tasks.stream()
            .flatMap(task -> task.networksAttachments().stream())
            .forEach(attached -> specs.put(attached.network().id(), attached.network().spec()));
      }
    }
    return new Inventory(
        base.swarm(),
        base.nodes(),
        base.networks().stream()
            .map(network -> NetworkSteps.withTaskDetails(network, specs))
            .toList(),
        base.predefined(),
        base.configs(),
        base.secrets(),
        base.services(),
        placed,
        base.volumes());
  }

  private static boolean needsTasks(Service service, Inventory base) {
    return !Volumes.local(service.spec()).isEmpty()
        || !References.container(service.spec()).secretsOrEmpty().isEmpty()
        || References.networks(References.byName(service.spec(), base)).stream()
            .flatMap(name -> base.network(name).stream())
            .anyMatch(NetworkSteps::hasLocalDriver);
  }

  private static List<Inventory.PlacedTask> placedTasks(
      Service service, List<Task> tasks, Inventory base) {
    Map<String, Task> last = new TreeMap<>();
    tasks.stream()
        .filter(task -> !task.status().containerStatus().containerId().isEmpty())
        .sorted(comparing(Task::isRunning).thenComparing(Task::createdAt))
        .forEach(task -> last.put(task.slotOrNode(), task));
    List<Inventory.PlacedTask> placed = new ArrayList<>();
    for (Task task : last.values()) {
      String container = service.name() + "." + task.slotOrNode() + "." + task.id();
      base.nodes().stream()
          .filter(node -> node.key().equals(task.nodeId()))
          .map(node ->
              new Inventory.PlacedTask(
                  service.name(), node.hostname(), container, task.isRunning()))
          .forEach(placed::add);
    }
    return placed;
  }

  private Inventory.Swarm swarm() {
    Membership member = docker.get("/info", Info.class).swarm();
    String node = "the node at " + socket;
    if (member.localNodeState().equals("locked")) {
      throw new Failure(node + " is locked: run docker swarm unlock there");
    }
    if (member.localNodeState().equals("inactive")) {
      throw new Failure(node + " is in no swarm: use a manager, or run docker swarm init or join");
    }
    if (!member.error().isEmpty()) {
      throw new Failure(node + " cannot serve: " + member.error());
    }
    if (!member.controlAvailable()) {
      throw new Failure(node + " is not a manager: use a manager's socket");
    }
    return member.cluster();
  }

  /** Inspects the predefined networks one by one, because the network list omits them. */
  private Map<String, String> predefined() {
    Map<String, String> names = new TreeMap<>();
    for (String name : List.of("bridge", "host")) {
      names.put(docker.get("/networks/" + name + "?scope=swarm", IdOnly.class).id(), name);
    }
    return names;
  }

  private <T> List<T> sorted(String path, Class<T> type, Function<T, String> name) {
    return docker.list(path, type).stream().sorted(Comparator.comparing(name)).toList();
  }

  private RuntimeException failure(String path, Exception cause) {
    return new Failure(
        "cannot read %s from %s: %s. Check that a manager runs there, and that you may use its socket"
            .formatted(path.replaceFirst("\\?.*", ""), socket, message(cause)));
  }

  /** Returns the error message without Docker's gRPC prefix. */
  static String message(Exception failure) {
    return String.valueOf(failure.getMessage()).replaceFirst("^rpc error: code = \\w+ desc = ", "");
  }
}
