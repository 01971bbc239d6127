package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.site.SiteStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runtime information for the views that is not in the replicated state.
 *
 * @param managers empty for a view of the past
 * @param liveStatuses the leader's live node statuses, where they differ from the stored ones
 * @param sites their last answers to this manager
 */
public record RuntimeFacts(
    Optional<Managers> managers,
    Map<NodeId, LiveStatus> liveStatuses,
    Authors authors,
    List<SiteStatus> sites) {
  public static final RuntimeFacts NONE =
      new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE);

  public RuntimeFacts(
      Optional<Managers> managers, Map<NodeId, LiveStatus> liveStatuses, Authors authors) {
    this(managers, liveStatuses, authors, List.of());
  }

  /**
   * The managers as one of them sees them.
   *
   * @param since when this manager last lost a leader, or started
   * @param answering those of the voters that it reaches, itself included
   * @param advice what to do if there is no leader, in sentences
   */
  public record Managers(
      NodeId self,
      Optional<NodeId> leader,
      Instant since,
      Set<NodeId> voters,
      Set<NodeId> answering,
      String advice) {
    int quorum() {
      return voters.size() / 2 + 1;
    }
  }
}
