package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.stack.FileDigests;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import dev.waggle.protocol.data.FormerNode;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The disks of a {@link PolicyWorld}'s nodes. Paths below {@code /nfs} are on a file server, and
 * those below {@code /common} on the one machine of all nodes.
 */
public final class Disks implements NodeDisks {
  public final Map<String, List<DataUser>> containers = new HashMap<>();
  public final Map<String, List<String>> imageVolumes = new HashMap<>();
  public final Set<String> silent = new HashSet<>();
  public final Map<String, List<String>> remote = new HashMap<>();
  public final Set<String> missingImages = new HashSet<>();
  public final Map<String, Boolean> imagesFromRegistry = new HashMap<>();
  public final Map<String, List<FormerNode>> formerNodes = new HashMap<>();
  public final Map<String, Map<String, Instant>> created = new HashMap<>();
  public final Map<String, List<String>> written = new HashMap<>();
  public final Map<String, Map<String, String>> settings = new HashMap<>();
  public boolean oneEngine;

  /** The nodes that need long to tell what tasks have written. */
  public final Set<String> slow = new HashSet<>();

  /** The nodes that cannot read the files whose digests are asked for. */
  public final Set<String> unreadable = new HashSet<>();

  private final Map<List<String>, String> texts = new HashMap<>();
  private final Map<String, Map<String, Content>> contents = new HashMap<>();
  private final Map<String, Set<String>> marks = new HashMap<>();

  /** Returns the node's contents by volume name or host path. */
  public Map<String, Content> of(String node) {
    return contents.computeIfAbsent(oneEngine ? "" : node, _ -> new TreeMap<>());
  }

  /** Returns the keys of the data that the node itself has marked as old. */
  public Set<String> marksOf(String node) {
    return marks.computeIfAbsent(node, _ -> new HashSet<>());
  }

  public void fill(String source, String... nodes) {
    Stream.of(nodes).forEach(node -> of(node).put(source, Content.FILLED));
  }

  @Override
  public Inventory ask(Collection<Node> nodes, DataQuery query) {
    Inventory all = askPatiently(nodes, query);
    Map<NodeId, DataReport> reports = new HashMap<>(all.reports());
    Map<NodeId, String> reasons = new HashMap<>(all.silent());
    for (Node node : nodes) {
      if (query.written().isPresent() && slow.contains(node.hostname())) {
        reports.remove(node.id());
        reasons.put(node.id(), "does not answer");
      }
    }
    return new Inventory(reports, reasons);
  }

  @Override
  public Inventory askPatiently(Collection<Node> nodes, DataQuery query) {
    Map<NodeId, DataReport> reports = new HashMap<>();
    Map<NodeId, String> reasons = new HashMap<>();
    for (Node node : nodes) {
      if (silent.contains(node.hostname()) || node.status().state() == NodeState.DOWN) {
        reasons.put(node.id(), "does not answer");
      } else {
        reports.put(node.id(), report(node.hostname(), query));
      }
    }
    return new Inventory(reports, reasons);
  }

  private DataReport report(String node, DataQuery query) {
    String storage = oneEngine ? "engine" : node;
    return new DataReport(
        storage,
        of(node).entrySet().stream()
            .filter(one -> query.volumes().stream().anyMatch(one.getKey()::startsWith))
            .map(one -> new VolumeCopy(one.getKey(), one.getValue() == Content.EMPTY, false))
            .toList(),
        query.paths().stream()
            .map(path ->
                new HostPath(
                    path,
                    of(node).getOrDefault(path, Content.MISSING),
                    "/",
                    path.startsWith("/common") ? "one machine" : storage,
                    path.startsWith("/nfs")))
            .toList(),
        containers.getOrDefault(node, List.of()),
        query.images().stream()
            .filter(image -> !missingImages.contains(image))
            .collect(
                Collectors.toMap(
                    image -> image, image -> imageVolumes.getOrDefault(image, List.of()))),
        remote.getOrDefault(node, List.of()),
        imagesFromRegistry,
        formerNodes.getOrDefault(node, List.of()),
        unreadable.contains(node) ? Map.of() : digests(node, query),
        Optional.of(List.copyOf(marksOf(node))),
        Map.of(),
        created.getOrDefault(node, Map.of()),
        query
            .written()
            .map(asked ->
                written.entrySet().stream()
                    .filter(one -> asked.containsKey(one.getKey()))
                    .collect(
                        Collectors.toMap(
                            Map.Entry::getKey,
                            one -> below(asked.get(one.getKey()), one.getValue())))),
        Optional.ofNullable(settings.get(node)));
  }

  /** The working directory of each container is /app. */
  private static List<String> below(List<String> directories, List<String> files) {
    List<String> asked = directories.isEmpty() ? List.of("/app") : directories;
    return files.stream().filter(file -> asked.stream().anyMatch(file::startsWith)).toList();
  }

  /** Puts a file into a directory. Its text serves as its digest. */
  public void write(String node, String directory, String name, String text) {
    fill(directory, node);
    fill(directory + "/" + name, node);
    texts.put(List.of(node, directory, name), text);
  }

  private Map<String, Map<String, String>> digests(String node, DataQuery query) {
    Map<String, Map<String, String>> all = new TreeMap<>();
    query
        .files()
        .forEach((directory, names) ->
            names.forEach(name ->
                all.computeIfAbsent(directory, _ -> new TreeMap<>())
                    .put(
                        name,
                        texts.getOrDefault(List.of(node, directory, name), FileDigests.NO_FILE))));
    return all;
  }

  /** Advances ten seconds, in which the leader runs its data searches. */
  public void settle(PolicyWorld world) {
    for (int i = 0; i < 5; i++) {
      for (Optional<DataSearch> search :
          List.of(
              DataSearch.ofWaiting(world.state()),
              DataSearch.ofLostNodes(world.state()),
              RestoredPins.search(world.state()),
              DataSearch.ofUnusedPins(world.state()))) {
        search
            .flatMap(one ->
                one.resultCommand(
                    world.state(), ask(one.nodes(), one.query()), Successors::refusalOn))
            .ifPresent(world::submit);
      }
      world.pass(2);
    }
  }

  /** Makes the service's running tasks report an anonymous volume of their image. */
  public static void report(PolicyWorld world, String service, Function<Task, String> volume) {
    world.change(draft ->
        world
            .running(service)
            .forEach(task ->
                draft.put(
                    task.withStatus(
                        task.status()
                            .withContainerStatus(
                                new ContainerStatus(
                                    "c",
                                    1,
                                    0,
                                    Optional.of(
                                        new ContainerStatus.Bookkeeping(
                                            List.of(volume.apply(task))))))))));
  }
}
