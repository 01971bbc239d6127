package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.agents.dispatch.ImageCleanup;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.commands.payload.OutdatedUsers;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.membership.backup.RefusedCalls;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.membership.cluster.QuorumMargin;
import dev.waggle.manager.core.membership.cluster.RootRotator;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.health.MixedReleases;
import dev.waggle.manager.core.reading.monitor.Monitor;
import dev.waggle.manager.core.reading.policy.PolicyWarnings;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.NodeId;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The section {@code Swarm} of {@code /info}. */
@Dependent
public class SwarmSection {
  private final SwarmMembership membership;
  private final Proposals proposals;
  private final ManagerView view;
  private final ViewSource views;
  private final Monitor monitor;

  @Inject
  public SwarmSection(
      SwarmMembership membership,
      Proposals proposals,
      ManagerView view,
      ViewSource views,
      Monitor monitor) {
    this.membership = membership;
    this.proposals = proposals;
    this.view = view;
    this.views = views;
    this.monitor = monitor;
  }

  Map<String, @Nullable Object> describe() {
    LocalSwarm local = membership.local();
    Map<String, @Nullable Object> section = new LinkedHashMap<>();
    section.put("NodeID", local.nodeId().map(Object::toString).orElse(""));
    section.put("NodeAddr", local.address());
    section.put("LocalNodeState", local.state().word());
    section.put("ControlAvailable", local.controlAvailable());
    section.put("Error", local.error());
    section.put("RemoteManagers", managers(local));
    if (!local.warnings().isEmpty()) {
      section.put("Warnings", local.warnings());
    }
    monitor.leftovers().ifPresent(warning -> warn(section, "WARNING: " + warning));
    if (local.controlAvailable() && local.error().isEmpty()) {
      describeCluster(section);
    }
    return section;
  }

  private static @Nullable Object managers(LocalSwarm local) {
    List<Map<String, String>> managers =
        local.managers().stream()
            .map(manager -> Map.of("NodeID", manager.nodeId(), "Addr", manager.addr()))
            .toList();
    return managers.isEmpty() ? null : managers;
  }

  /** Reads the local state, so that {@code /info} also answers without a quorum. */
  private void describeCluster(Map<String, @Nullable Object> section) {
    if (view.leaderNode().isEmpty()) {
      section.put("Error", (LeaderErrors.NO_LEADER.message() + " " + view.whyNoLeader()).strip());
      section.put("Cluster", unknownCluster());
      return;
    }
    ClusterState state = proposals.stale();
    long managers = state.nodes().stream().filter(ManagerNodes::isMember).count();
    section.put("Nodes", state.nodes().size());
    section.put("Managers", managers);
    state.cluster().ifPresent(cluster -> section.put("Cluster", cluster.withoutJoinTokens()));
    if (managers == 2) {
      warn(section, ManagerNodes.TWO_MANAGERS_WARNING);
    }
    QuorumMargin.warning(state, view.log()).ifPresent(warning -> warn(section, warning));
    RestoreHold.warning(state).ifPresent(warning -> warn(section, warning));
    Map<NodeId, LiveStatus> others = new TreeMap<>(view.liveStatuses());
    view.leaderNode().ifPresent(others::remove); // the leader has a separate warning
    RefusedCalls.firstWarning(others).ifPresent(warning -> warn(section, warning));
    ImageCleanup.warnings(state, views.liveStatuses()).forEach(warning -> warn(section, warning));
    ImageCopies.warning(state).ifPresent(warning -> warn(section, warning));
    Autolock.warning(state).ifPresent(warning -> warn(section, warning));
    MixedReleases.warning(state).ifPresent(warning -> warn(section, warning));
    RootRotator.warning(state, Instant.now()).ifPresent(warning -> warn(section, warning));
    state.cluster().stream()
        .flatMap(cluster -> ClientRules.valid(cluster, Instant.now()))
        .flatMap(client -> ClientRules.expiryWarning(client, Instant.now()).stream())
        .forEach(warning -> warn(section, "WARNING: " + warning));
    PolicyWarnings.of(state, Instant.now()).forEach(warning -> warn(section, warning));
    monitor.warnings().forEach(warning -> warn(section, warning));
    OutdatedUsers.warnings(state, Instant.now()).forEach(warning -> warn(section, warning));
  }

  /** Returns empty values, as Docker does, because clients expect {@code Cluster} on managers. */
  private static Map<String, @Nullable Object> unknownCluster() {
    Map<String, @Nullable Object> spec = new LinkedHashMap<>();
    spec.put("Labels", null);
    List.of("Orchestration", "Dispatcher", "CAConfig", "TaskDefaults")
        .forEach(key -> spec.put(key, Map.of()));
    spec.put("Raft", Map.of("ElectionTick", 0, "HeartbeatTick", 0));
    spec.put("EncryptionConfig", Map.of("AutoLockManagers", false));
    Map<String, @Nullable Object> cluster = new LinkedHashMap<>();
    cluster.put("ID", "");
    List.of("Version", "TLSInfo").forEach(key -> cluster.put(key, Map.of()));
    List.of("CreatedAt", "UpdatedAt").forEach(key -> cluster.put(key, "0001-01-01T00:00:00Z"));
    cluster.put("Spec", spec);
    cluster.put("RootRotationInProgress", false);
    cluster.put("DefaultAddrPool", null);
    List.of("SubnetSize", "DataPathPort").forEach(key -> cluster.put(key, 0));
    return cluster;
  }

  private static void warn(Map<String, @Nullable Object> section, String warning) {
    section.merge(
        "Warnings",
        List.of(warning),
        (one, other) -> Stream.of(one, other).flatMap(all -> ((List<?>) all).stream()).toList());
  }
}
