package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The leader's part in removing unused images. Confined to the control thread. */
public final class ImageCleanup {
  /** The services whose images are cached below, because every node asks once a minute. */
  private Table<ServiceId, Service> services = ClusterState.empty().services();

  private Table<String, StackRevision> revisions = ClusterState.empty().stackRevisions();
  private Map<String, String> keyByImage = Map.of();
  private Set<String> usedKeys = Set.of();

  ImageCleanup() {}

  /** Returns the images that no service, no rollback and no live task of the node needs. */
  ManagerMessage.UnusedImages answer(
      ClusterState state, long term, NodeId node, ImageQuestion question) {
    Optional<Duration> minIdleTime = minIdleTime(state, node);
    List<String> unused =
        minIdleTime.isEmpty() || question.images().isEmpty()
            ? List.of()
            : unusedImages(state, node, question);
    return new ManagerMessage.UnusedImages(
        AssignmentPlanner.fence(state, term), question.number(), minIdleTime, unused);
  }

  /** Returns how long an image must be unused; empty if the node may remove none. */
  private static Optional<Duration> minIdleTime(ClusterState state, NodeId node) {
    if (!state.nodes().contains(node) || !byLabel(state, node).orElse(true)) {
      return Optional.empty();
    }
    return state
        .cluster()
        .map(Cluster::bookkeeping)
        // Not during a restore: the node may return to the original swarm, which has newer specs.
        .filter(internal -> internal.restoration().filter(Cluster.Restoration::holding).isEmpty())
        .map(Cluster.Bookkeeping::settings)
        .map(Cluster.Settings::cleanupAfter);
  }

  private static boolean isOn(ClusterState state, NodeId node) {
    return minIdleTime(state, node).isPresent()
        && byLabel(state, node).orElse(state.settings().cleanup() || isShort(state, node));
  }

  private static boolean isShort(ClusterState state, NodeId node) {
    return state.nodes().get(node).flatMap(stored -> Impairment.of(stored).disk()).isPresent();
  }

  private static Optional<Boolean> byLabel(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .map(stored -> stored.spec().labelsOrEmpty())
        .filter(labels -> labels.containsKey(Label.CLEANUP.key()))
        .map(labels -> Label.CLEANUP.is(labels, "auto"));
  }

  /** Such a copy is Waggle's own, and each release leaves one. So it goes without clean-up, too. */
  private static boolean hasLeftStore(ClusterState state, ImageQuestion.Image image) {
    return image.keys().stream().anyMatch(StoredImageName::isReserved)
        && image.keys().stream().noneMatch(state.images()::contains);
  }

  private List<String> unusedImages(ClusterState state, NodeId node, ImageQuestion question) {
    refreshKeys(state);
    // The node may not have received these tasks yet.
    Set<String> taskKeys =
        state.tasksOn(node).stream()
            .filter(task -> !task.state().isTerminal())
            .flatMap(task -> state.specOf(task).stream())
            .flatMap(spec -> spec.taskTemplate().containerOrEmpty().image().stream())
            .map(this::key)
            .collect(Collectors.toSet());
    boolean on = isOn(state, node);
    return question.images().stream()
        .limit(ImageQuestion.MAX_IMAGES)
        .filter(image -> on || hasLeftStore(state, image))
        .filter(image ->
            image.keys().stream()
                .noneMatch(key -> usedKeys.contains(key) || taskKeys.contains(key)))
        .map(ImageQuestion.Image::id)
        .toList();
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
  private void refreshKeys(ClusterState state) {
    if (state.services() != services || state.stackRevisions() != revisions) {
      services = state.services();
      revisions = state.stackRevisions();
      keyByImage =
          Stream.of(
                  services.stream().map(Service::spec),
                  services.stream().flatMap(Service::rollbackSpecs),
                  stackRollbackSpecs(state))
              .flatMap(specs -> specs)
              .flatMap(spec -> spec.taskTemplateOrEmpty().containerOrEmpty().image().stream())
              .distinct()
              .collect(Collectors.toMap(image -> image, this::key));
      usedKeys = Set.copyOf(keyByImage.values());
    }
  }

  /** A stack returns to its newest revision if it has drifted, else to the last good one before. */
  private static Stream<ServiceSpec> stackRollbackSpecs(ClusterState state) {
    return state.stackRevisions().stream()
        .map(StackRevision::stack)
        .distinct()
        .map(state::revisionsOf)
        .flatMap(all ->
            Stream.concat(
                all.stream().limit(1).filter(StackRevision::hasConverged),
                Stack.lastGood(all).stream()))
        .flatMap(revision -> revision.content().services().stream());
  }

  private String key(String image) {
    String cached = keyByImage.get(image);
    return cached == null ? ImageReference.key(image) : cached;
  }

  public static boolean needsWrite(ClusterState state, NodeId node, RemovedImages total) {
    return total.count() > 0
        && total.bytes() >= 0
        && state
            .nodes()
            .get(node)
            .filter(stored -> !stored.bookkeeping().removedImages().equals(Optional.of(total)))
            .isPresent();
  }

  /** Stores the node's running total of removed images. The history shows each increase. */
  public static Command<RemovedImages> store(NodeId id, RemovedImages total) {
    return (draft, _) -> {
      if (needsWrite(draft.state(), id, total)) {
        Node node = draft.state().nodes().get(id).orElseThrow();
        Node updated =
            node.withBookkeeping(node.bookkeeping().withRemovedImages(Optional.of(total)));
        draft.byPolicy(Label.CLEANUP, () -> draft.put(updated));
      }
      return Verdict.accepted(total);
    };
  }

  /** For {@code docker info}: one line for the nodes with clean-up, one for those without. */
  public static List<String> warnings(ClusterState state, Map<NodeId, LiveStatus> liveStatuses) {
    Map<String, List<Node>> byAdvice =
        liveStatuses.entrySet().stream()
            .filter(status -> FrozenText.DISK_PRESSURE.isIn(status.getValue().message()))
            .flatMap(status -> state.nodes().get(status.getKey()).stream())
            .collect(
                Collectors.groupingBy(
                    node ->
                        isOn(state, node.id())
                            ? "Clean-up removes only unused images that the swarm has pulled: see \"docker system df\" there"
                            : "Free some space, or let the swarm remove unused images: \"docker node update --label-add "
                                + Label.CLEANUP.key()
                                + "=auto NODE\"",
                    TreeMap::new,
                    Collectors.toList()));
    return byAdvice.entrySet().stream()
        .map(nodes ->
            "WARNING: On %s %s. %s. \"docker builder prune\" and \"docker image prune\" there remove what builds have left."
                .formatted(
                    NodeNames.of(nodes.getValue()),
                    FrozenText.DISK_PRESSURE.text(),
                    nodes.getKey()))
        .toList();
  }
}
