package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.RaftLog;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.VoterHistory;
import java.lang.System.Logger.Level;
import java.util.List;

/** Decides at start-up whether to continue when the last record of the Raft log is damaged. */
final class LossAtStart {
  private static final System.Logger LOG = System.getLogger(LossAtStart.class.getName());

  private LossAtStart() {}

  /**
   * Accepts the loss if {@code --accept-cut} names the record (rule R14). The bare option is enough
   * only for a sole voter, where no other copy can exist. Others need the name, so that an option
   * left in a unit file does not accept the next loss, too.
   *
   * @param forcing whether this member is forcing a new cluster
   * @throws RaftStartException if no other member can resend the record
   */
  static void check(RaftConfig config, RaftLog log, boolean forcing) {
    if (log.lostRecord().isEmpty()) {
      return;
    }
    LostRecord lost = log.lostRecord().get();
    String option = config.acceptedLostRecord().orElse("");
    boolean soleVoter = isOnlyVoter(config, log);
    if (option.equals(lost.name()) || (soleVoter && option.equals(RaftConfig.ANY_LOST_RECORD))) {
      log.abandonLost("--accept-cut was given; remove the option before the next start");
    } else if (soleVoter || forcing) {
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
          option.isEmpty() ? "" : " (--accept-cut needs the value that docker info shows)");
    }
  }

  private static boolean isOnlyVoter(RaftConfig config, RaftLog log) {
    VoterHistory voters = new VoterHistory(config.voters());
    voters.load(log);
    return voters.newest().equals(List.of(config.raftId()));
  }
}
