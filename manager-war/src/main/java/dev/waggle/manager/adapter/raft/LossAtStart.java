package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.membership.raft.LostRecord;
import dev.waggle.manager.core.membership.raft.RaftLog;
import dev.waggle.manager.core.membership.raft.RaftStartException;
import dev.waggle.manager.core.membership.raft.VoterHistory;
import java.lang.System.Logger.Level;
import java.util.List;

/** The start-up decision about a damaged last log record (R14), based on {@code --accept-cut}. */
final class LossAtStart {
  private static final System.Logger LOG = System.getLogger(LossAtStart.class.getName());

  private LossAtStart() {}

  /**
   * Accepts the loss if the configuration names it. Without a name only the only voter goes on:
   * nobody else can have the record, and a name that stands in a unit file is not the next one's.
   *
   * @param alone whether the others' votes are not to count any more
   * @throws RaftStartException if nobody can bring the record back, with what to type
   */
  static void check(RaftConfig config, RaftLog log, boolean alone) {
    if (log.lost().isEmpty()) {
      return;
    }
    LostRecord lost = log.lost().get();
    String given = config.acceptCut().orElse("");
    boolean only = isOnlyVoter(config, log);
    if (given.equals(lost.name()) || (only && given.equals(RaftConfig.ANY_CUT))) {
      log.abandonLost("--accept-cut was given; remove the option before the next start");
    } else if (only || alone) {
      throw new RaftStartException(
          ("entry %d of the Raft log is damaged, and it may have been acknowledged: restore a"
                  + " backup, or start once with --accept-cut=%s to continue without it")
              .formatted(lost.index(), lost.name()));
    } else {
      LOG.log(
          Level.WARNING,
          "entry {0} of the Raft log is damaged: this manager does not stand for election"
              + " until another manager becomes leader and resends the entry{1}",
          lost.index(),
          given.isEmpty() ? "" : " (--accept-cut needs the value that docker info shows)");
    }
  }

  private static boolean isOnlyVoter(RaftConfig config, RaftLog log) {
    VoterHistory voters = new VoterHistory(config.voters());
    voters.load(log);
    return voters.newest().equals(List.of(config.raftId()));
  }
}
