package dev.waggle.manager.core.commands.data;

import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A deploy's query for the volumes and host paths on the nodes, with their answers.
 *
 * @param project the project name that Compose would derive from the directory; may be empty
 * @param atStake a second scan, for what the running services have and may lose
 */
public record DataScan(
    DataQuery query, Inventory inventory, String project, Optional<DataScan> atStake) {
  /** Limits a slot's anonymous volumes. Workers report them, and each costs the leader time. */
  private static final int MAX_KEPT = 50;

  public static final DataScan NONE =
      new DataScan(DataSearch.queryFor(List.of()), Inventory.NONE, "", Optional.empty());

  /**
   * Queries the nodes, unless all services exist and none mounts local data.
   *
   * @param extraPaths paths to query in addition to those in the specs
   */
  public static DataScan of(
      Stack stack,
      List<ServiceSpec> specs,
      List<String> extraPaths,
      String directory,
      NodeDisks disks) {
    DataQuery mounted =
        DataSearch.queryFor(
            specs.stream().flatMap(spec -> DataClaims.mounted(spec).stream()).toList());
    List<ServiceSpec> newServices =
        specs.stream().filter(spec -> stack.service(spec.nameOrEmpty()).isEmpty()).toList();
    if (newServices.isEmpty()
        && extraPaths.isEmpty()
        && mounted.equals(NONE.query)
        && stack.services().stream().allMatch(old -> unprotectedTask(stack, old).isEmpty())) {
      return NONE;
    }
    String project =
        directory
            .substring(directory.lastIndexOf('/') + 1)
            .toLowerCase(Locale.ROOT)
            .replaceAll("[^a-z0-9_-]|^[_-]+", "");
    List<String> volumes = new ArrayList<>(mounted.volumes());
    mounted.volumes().forEach(name -> volumes.add(project + "_" + stack.shortName(name)));
    newServices.forEach(spec -> volumes.add(spec.nameOrEmpty() + "."));
    volumes.addAll(stack.memory().volumes().values());
    DataQuery query =
        new DataQuery(
                volumes.stream().distinct().toList(),
                Stream.concat(mounted.paths().stream(), extraPaths.stream()).distinct().toList(),
                newServices.stream().map(DataScan::image).distinct().toList(),
                List.of(stack.name()))
            .withDirectory(
                stack.isNew() && !directory.isEmpty() ? Optional.of(directory) : Optional.empty());
    return new DataScan(
        query, disks.ask(stack.state().nodes().values(), query), project, Optional.empty());
  }

  /**
   * Also asks what the running services have. That is a query of its own, because an engine may be
   * slow to compare a container with its image.
   *
   * @param unmounted by service, the targets where the image's code stands in for a bind
   */
  public DataScan withDataAtStake(
      Stack stack, Map<String, List<String>> unmounted, NodeDisks disks) {
    List<LocalData> unasked =
        stack.services().stream()
            .flatMap(service -> DataClaims.mounted(service.spec()).stream())
            .filter(data -> data.writable() && !covers(data))
            .toList();
    return withAnswers(stack, unasked, codeDirectories(stack, stack.services(), unmounted), disks);
  }

  /** Asks only what the tasks of these services have written. */
  public static DataScan ofWritten(
      Stack stack, List<Service> services, Map<String, List<String>> unmounted, NodeDisks disks) {
    return NONE.withAnswers(stack, List.of(), codeDirectories(stack, services, unmounted), disks);
  }

  private static Map<String, List<String>> codeDirectories(
      Stack stack, List<Service> services, Map<String, List<String>> unmounted) {
    Map<String, List<String>> written = new TreeMap<>();
    // The files are still there when the bind has left the Compose file.
    boolean hadBind = stack.memory().replaced().containsValue(StackMemory.Replacement.IMAGE);
    for (Service service : services) {
      ServiceSpec spec = service.spec();
      if (!spec.isJob()
          && !service.policies().volumeRules().perNode()
          && (unmounted.containsKey(service.name())
              || (hadBind
                  && unmounted.isEmpty()
                  && StoredImageName.isReserved(spec.imageOrEmpty())))) {
        written.put(service.name(), unmounted.getOrDefault(service.name(), List.of()));
      }
    }
    return written;
  }

  private DataScan withAnswers(
      Stack stack, List<LocalData> unasked, Map<String, List<String>> written, NodeDisks disks) {
    // Without data to look for, no other node than those of the tasks may delay the answer.
    Collection<Node> nodes =
        unasked.isEmpty()
            ? written.keySet().stream().flatMap(name -> hosts(stack, name)).distinct().toList()
            : stack.state().nodes().values();
    if (nodes.isEmpty()) {
      return this;
    }

    DataQuery second = DataSearch.queryFor(unasked).withWritten(written);
    Inventory prompt = disks.ask(nodes, second);
    List<Node> late =
        written.keySet().stream()
            .flatMap(name -> silentHosts(stack, name, prompt))
            .distinct()
            .toList();
    Inventory answers = late.isEmpty() ? prompt : prompt.and(disks.askPatiently(late, second));
    return new DataScan(
        query,
        inventory,
        project,
        Optional.of(new DataScan(second, answers, "", Optional.empty())));
  }

  /** Some of the files that the service's tasks have written into their containers. */
  public List<String> writtenBy(String service) {
    return atStake.stream()
        .flatMap(scan -> scan.inventory.reports().values().stream())
        .flatMap(
            report -> report.written().orElse(Map.of()).getOrDefault(service, List.of()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Says why a node has not told what the service's tasks have written, if one has not. */
  public Optional<String> whyWrittenIsUnknown(Stack stack, String service) {
    return atStake
        .filter(scan -> scan.query.written().orElse(Map.of()).containsKey(service))
        .flatMap(scan ->
            silentHosts(stack, service, scan.inventory).findFirst().map(scan.inventory::whySilent));
  }

  /** A task's container and a file that it has written, as {@code docker cp} takes them. */
  public Optional<String> writtenFile(Stack stack, String service) {
    Map<NodeId, DataReport> reports = atStake.orElse(NONE).inventory.reports();
    return runningTasks(stack, service)
        .flatMap(task ->
            task.nodeId().map(reports::get).flatMap(DataReport::written).stream()
                .flatMap(written -> written.getOrDefault(service, List.of()).stream())
                .map(file -> task.fullName(service) + ":" + file))
        .findFirst();
  }

  private static Stream<Node> silentHosts(Stack stack, String service, Inventory answers) {
    return hosts(stack, service).filter(node -> answers.silent().containsKey(node.id()));
  }

  /** The tasks of a node that is Down are replaced anyway, so it holds up no release. */
  private static Stream<Node> hosts(Stack stack, String service) {
    return runningTasks(stack, service)
        .flatMap(task -> task.nodeId().stream())
        .filter(node -> !NodeConditions.isLost(stack.state(), node))
        .flatMap(node -> stack.state().nodes().get(node).stream());
  }

  private static Stream<Task> runningTasks(Stack stack, String service) {
    return stack.service(service).stream()
        .flatMap(one -> stack.state().streamTasksOf(one.id()))
        .filter(task -> task.state() == TaskState.RUNNING && DesiredState.isWanted(task));
  }

  /** Without an answer, a pin tells. Nobody can be asked about a file server's share. */
  public boolean mayHaveFiles(ClusterState state, LocalData data) {
    Optional<Node> holder = VolumePins.of(state).holder(data);
    boolean isWritten = holder.filter(node -> NodePins.isWritten(node, data.key())).isPresent();
    return answers(state, data)
        .map(all ->
            all.copies() > 0
                || holder
                    .map(node -> isWritten && all.silent().containsKey(node.id()))
                    .orElse(!all.silent().isEmpty()))
        .orElseGet(() -> holder.isPresent() ? isWritten : hasWriter(state, data));
  }

  private static boolean hasWriter(ClusterState state, LocalData data) {
    return state.services().stream()
        .flatMap(service -> DataUse.writes(service.spec()).stream())
        .anyMatch(write -> write.data().equals(data.source()));
  }

  /** Whether it exists, and no node has files in it. */
  public boolean isEmpty(ClusterState state, LocalData data) {
    return answers(state, data).filter(all -> !all.empty().isEmpty()).isPresent()
        && !mayHaveFiles(state, data);
  }

  private Optional<DataCopies> answers(ClusterState state, LocalData data) {
    return covers(data)
        ? Optional.of(of(state, data))
        : atStake.flatMap(scan -> scan.answers(state, data));
  }

  /** A single replica's last task, if it has anonymous volumes that would end with it. */
  public static Optional<Task> unprotectedTask(Stack stack, Service service) {
    if (!service.spec().isReplicated()
        || Stopped.replicas(service.spec()) > 1
        || service.policies().volumeRules().keepsAnonymous().isPresent()) {
      return Optional.empty();
    }
    return stack
        .state()
        .streamTasksOf(service.id())
        .filter(task -> new TaskData(stack.state(), task).hasRun())
        .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))
        .filter(task -> task.anonymousVolumes().stream().anyMatch(AnonymousVolumes::isEngineName));
  }

  /** Returns the image's tag rather than its digest: the node may have an earlier build. */
  private static String image(ServiceSpec spec) {
    return StoredImageName.isReserved(spec.imageOrEmpty())
        ? spec.imageOrEmpty()
        : spec.labelsOrEmpty().getOrDefault(Labels.STACK_IMAGE, spec.imageOrEmpty());
  }

  public boolean covers(LocalData data) {
    return DataSearch.covers(query, data);
  }

  public DataCopies of(ClusterState state, LocalData data) {
    return DataCopies.of(state, inventory, data);
  }

  /** Returns the image's {@code VOLUME} paths; empty if no node has the image. */
  public Optional<List<String>> imageVolumes(ServiceSpec spec) {
    return inventory.reports().values().stream()
        .flatMap(report -> Stream.ofNullable(report.imageVolumes().get(image(spec))))
        .findFirst();
  }

  public boolean isOneEngine() {
    return inventory.reports().size() > 1
        && inventory.reports().values().stream().map(DataReport::storage).distinct().count() == 1;
  }

  /** Nodes beside an engine in a virtual machine never see its paths, but it has the client's. */
  public boolean cannotSee(DataCopies copies) {
    return isOneEngine() && !copies.silent().isEmpty();
  }

  /** The anonymous volumes that an earlier service of that name has kept in the slot. */
  public List<LocalData> keptVolumes(String service, long slot) {
    return inventory.reports().values().stream()
        .flatMap(report -> report.volumes().stream())
        .map(DataReport.VolumeCopy::name)
        .filter(name -> AnonymousVolumes.isOfSlot(name, service, slot))
        .distinct()
        .limit(MAX_KEPT)
        .map(LocalData::volume)
        .toList();
  }

  /** Whether the nodes were asked, and none has files in it. */
  public boolean isGone(ClusterState state, LocalData data) {
    return covers(data) && of(state, data).isNowhere();
  }
}
