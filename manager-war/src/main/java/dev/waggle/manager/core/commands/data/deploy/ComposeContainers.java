package dev.waggle.manager.core.commands.data.deploy;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Handles the containers and volumes that remain when a Compose project becomes a stack. */
record ComposeContainers(Stack stack, DataScan dataScan) {
  /**
   * Mounts the anonymous volumes of the service's former Compose container, by name.
   *
   * @param adopted volume names by {@code SERVICE:TARGET}; newly found ones are added
   */
  ServiceSpec adopt(ServiceSpec spec, Map<String, String> adopted, List<Note> notes) {
    Optional<Boolean> keepAnonymous = Labels.policies(spec).volumeRules().keepsAnonymous();
    if (!keepAnonymous.orElse(true)) {
      return spec;
    }
    String prefix = spec.nameOrEmpty() + ":";
    if (stack.service(spec.nameOrEmpty()).isEmpty()) {
      forgetMissing(prefix, adopted, notes);
      if (keepAnonymous.isPresent()
          && spec.isSingle()
          && dataScan.keptVolumes(spec.nameOrEmpty(), 1).isEmpty()
          && adopted.keySet().stream().noneMatch(key -> key.startsWith(prefix))) {
        allowedMounts(spec).forEach(mount -> adopted.put(prefix + mount.target(), mount.source()));
      }
    }
    ServiceSpec result = spec;
    for (Map.Entry<String, String> volume : adopted.entrySet()) {
      String target = volume.getKey().substring(volume.getKey().indexOf(':') + 1);
      if (volume.getKey().startsWith(prefix) && isUnnamed(spec, target)) {
        result = withVolume(result, target, volume.getValue());
        notes.add(
            Note.info(
                Printable.line(
                    "%s is an anonymous volume of %s. \"docker volume prune\" deletes it while no container has it. So that a new swarm finds it, %s"
                        .formatted(
                            volume.getKey(),
                            stack.dialect() == Dialect.DOCKER ? "Docker" : "Compose",
                            howToName(volume.getValue())))));
      }
    }
    return result;
  }

  static ServiceSpec withVolume(ServiceSpec spec, String target, String name) {
    Mount mount =
        Specs.mountAt(spec, target)
            .orElseGet(() ->
                MountBuilder.builder()
                    .type(Optional.of("volume"))
                    .target(Optional.of(target))
                    .extra(Extra.NONE)
                    .build());
    return Specs.withMount(spec, mount.withSource(Optional.of(name)));
  }

  private void forgetMissing(String prefix, Map<String, String> adopted, List<Note> notes) {
    new TreeMap<>(adopted)
        .forEach((place, name) -> {
          if (place.startsWith(prefix)
              && dataScan.of(stack.state(), LocalData.volume(name)).isNowhere()) {
            adopted.remove(place);
            notes.add(
                Note.warning(
                    Printable.line(
                        place + " starts empty: no node has its former volume " + name)));
          }
        });
  }

  private static String howToName(String volume) {
    return "mount a volume there that the file declares as {external: true, name: " + volume + "}";
  }

  /**
   * Refuses or warns if an unresponsive node may have anonymous volumes: a task cannot wait for
   * volumes whose names are unknown.
   */
  void checkSilentNodes(ServiceSpec spec, List<Note> notes) {
    List<String> silentNames =
        DataSearch.nodesOf(stack.state()).stream()
            .filter(node -> dataScan.inventory().silent().containsKey(node.id()))
            .map(Node::displayName)
            .toList();
    if (silentNames.isEmpty()
        || dataScan.isOneEngine()
        || !stack.isNew()
        || !spec.isReplicated()
        || !spec.isSingle()
        || !DataPolicy.of(spec).mayBePinned()
        || spec.labelsOrEmpty().containsKey(Label.VOLUMES_ANONYMOUS.key())) {
      return;
    }
    Optional<List<String>> imageTargets = dataScan.imageVolumes(spec);
    String text =
        "no answer from %s, where Compose may have left anonymous volumes of %s"
            .formatted(Words.names(silentNames), stack.shortName(spec.nameOrEmpty()));
    if (Specs.mounts(spec).stream().anyMatch(AnonymousVolumes::isAnonymous)
        || imageTargets.orElse(List.of()).stream().anyMatch(target -> mayHoldData(spec, target))) {
      throw badParameter(
          text
              + ". Deploy when all nodes answer, or start with empty ones by the label "
              + Label.VOLUMES_ANONYMOUS.key()
              + "=keep");
    }
    // No node reported the image. Only warn, because most images declare no VOLUME.
    if (imageTargets.isEmpty()) {
      notes.add(
          Note.warning(
              text
                  + ". Only the first deploy takes them over: if Compose ran there, wait for that node"));
    }
  }

  static boolean mayHoldData(ServiceSpec spec, String target) {
    return isUnnamed(spec, target) && !Specs.isScratch(spec, target);
  }

  static boolean isUnnamed(ServiceSpec spec, String target) {
    return Specs.mountAt(spec, target)
        .map(AnonymousVolumes::isAnonymous)
        .orElse(!Specs.hasDirectoryAt(spec, target));
  }

  /** A node that may not run the service must not add mounts to it. */
  private List<UsedMount> allowedMounts(ServiceSpec spec) {
    List<UsedMount> mounts = anonymousMounts(spec);
    List<NodeId> nodes =
        dataScan.inventory().reports().entrySet().stream()
            .filter(node ->
                node.getValue().containers().stream()
                    .anyMatch(one -> one.mounts().containsAll(mounts)))
            .map(Map.Entry::getKey)
            .toList();
    if (!mounts.isEmpty()
        && nodes.stream()
            .flatMap(id -> stack.state().nodes().get(id).stream())
            .noneMatch(DataGroup.allowedFor(List.of(spec)))) {
      throw badParameter(
          "Compose has anonymous volumes of %s on %s, which the placement constraints exclude. Allow that node for the first deploy: \"waggle volume move\" can move them later. To start empty, run \"docker compose down\" there"
              .formatted(stack.shortName(spec.nameOrEmpty()), Locator.names(stack.state(), nodes)));
    }
    return mounts;
  }

  private List<UsedMount> anonymousMounts(ServiceSpec spec) {
    Map<List<UsedMount>, String> found = containersByMounts(spec);
    if (found.size() > 1) {
      throw badParameter(
          "the containers %s each have anonymous volumes of %s: remove those whose data does not count with \"docker rm\""
              .formatted(
                  Words.names(List.copyOf(found.values())), stack.shortName(spec.nameOrEmpty())));
    }
    return found.keySet().stream().findFirst().orElse(List.of());
  }

  private Map<List<UsedMount>, String> containersByMounts(ServiceSpec spec) {
    String service = stack.shortName(spec.nameOrEmpty());
    Map<List<UsedMount>, String> found = new LinkedHashMap<>();
    dataScan
        .inventory()
        .reports()
        .forEach((node, report) ->
            report.containers().stream()
                .filter(one ->
                    one.isOfCompose()
                        && one.project().equals(stack.name())
                        && one.service().equals(service)
                        && !isOneOff(one))
                .forEach(one ->
                    found.putIfAbsent(
                        one.mounts().stream()
                            .filter(mount ->
                                mount.anonymous()
                                    && AnonymousVolumes.isEngineName(mount.source())
                                    && mayHoldData(spec, mount.target()))
                            .sorted(Comparator.comparing(UsedMount::target))
                            .toList(),
                        one.name() + " on " + Locator.names(stack.state(), List.of(node)))));
    found.remove(List.of());
    return found;
  }

  /** Whether {@code docker compose run} created the container. */
  private static boolean isOneOff(DataUser container) {
    return container.name().matches(".*[-_]run[-_]\\p{XDigit}{12}");
  }

  /** Refuses a service that would become the second writer of data. */
  void refuseWriters(ServiceSpec spec) {
    Set<String> newSources = new HashSet<>(Specs.writableSources(List.of(spec)));
    stack
        .service(spec.nameOrEmpty())
        .ifPresent(running -> newSources.removeAll(Specs.writableSources(List.of(running.spec()))));
    dataScan
        .inventory()
        .reports()
        .forEach((node, report) -> {
          for (DataUser container : report.containers()) {
            for (UsedMount mount : container.mounts()) {
              if (!container.running()
                  || !mount.writable()
                  || !newSources.contains(LocalData.normalized(mount.source()))) {
                continue;
              }
              if (isFormerDuplicate(container, mount, spec) && isAllowed(node, spec)) {
                throw badParameter(
                    "the container %s of a former swarm or node still writes to %s, and a second writer can corrupt it. On %s run \"docker stop %1$s\", then deploy again"
                        .formatted(
                            container.name(),
                            mount.source(),
                            Locator.names(stack.state(), List.of(node))));
              }
              if (isPredecessor(container, node, spec)) {
                throw badParameter(
                    "Compose's container %s still writes to %s, and a second writer can corrupt it. On %s run %s, then deploy again"
                        .formatted(
                            container.name(),
                            mount.anonymous() ? "its volume at " + mount.target() : mount.source(),
                            Locator.names(stack.state(), List.of(node)),
                            stopCommand(report, container.project())));
              }
            }
          }
        });
  }

  /** Whether Compose still runs this project, or a same-named service on an allowed node. */
  private boolean isPredecessor(DataUser container, NodeId node, ServiceSpec spec) {
    return container.isOfCompose()
        && (container.project().equals(stack.name())
            || (container.service().equals(stack.shortName(spec.nameOrEmpty()))
                && isAllowed(node, spec)));
  }

  private boolean isAllowed(NodeId node, ServiceSpec spec) {
    return stack.state().nodes().get(node).filter(DataGroup.allowedFor(List.of(spec))).isPresent();
  }

  /** A report has no images, so only the node's own guard finds a duplicate of another name. */
  private boolean isFormerDuplicate(DataUser container, UsedMount mount, ServiceSpec spec) {
    WriterIdentity other =
        new WriterIdentity(container.project(), container.service(), "", List.of(), mount.target());
    return Ids.isWellFormed(container.task())
        && !stack.state().tasks().contains(new TaskId(container.task()))
        && !spec.isJob()
        && !Labels.policies(spec).volumeRules().overlap()
        && DataClaims.mounted(spec).stream()
            .filter(data -> data.source().equals(mount.source()))
            .map(data ->
                WriterIdentity.of(
                    spec.nameOrEmpty(), spec.labelsOrEmpty(), spec.taskTemplateOrEmpty(), data))
            .anyMatch(other::isDuplicateOf);
  }

  /** Suggests {@code stop} if {@code down} would remove the only link to anonymous volumes. */
  private static String stopCommand(DataReport report, String project) {
    return report.containers().stream()
            .filter(one -> one.isOfCompose() && one.project().equals(project))
            .flatMap(one -> one.mounts().stream())
            .anyMatch(UsedMount::anonymous)
        ? "\"docker compose stop\" (\"docker compose down\" would orphan its anonymous volumes)"
        : "\"docker compose down\"";
  }
}
