package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * A manager's answer to a node that asks for its epoch (the swarm's generation). Older versions
 * send and read only the first two components, which are the {@link Epoch}.
 *
 * @param knowsLeader whether the manager has a leader; empty from an older version, which may have
 *     one
 * @param lastTerm the term of its last log entry; 0 if it is not a Raft member
 * @param lastIndex the index of that entry
 * @param foreignEpochs foreign epochs, which started while this one had a leader
 * @param removed whether the asking node was removed from the swarm
 * @param logFault what is wrong with its log; empty if nothing is, and from an older version
 */
public record EpochStatus(
    long count,
    String nonce,
    Optional<Boolean> knowsLeader,
    long lastTerm,
    long lastIndex,
    List<Epoch> foreignEpochs,
    boolean removed,
    Optional<LogFault> logFault) {

  /**
   * A fault of a manager's log. If neither is set, the log has stopped, as on a full disk.
   *
   * @param setAside whether the log was damaged and is moved aside
   * @param lost the last entry, if only that is damaged
   */
  public record LogFault(boolean setAside, Optional<LostEntry> lost) {}

  /**
   * The last entry of the Raft log, which cannot be read.
   *
   * @param name the value for {@code --accept-cut}, by which an operator agrees to drop it
   */
  public record LostEntry(String name, long term, long index) {}

  public EpochStatus {
    foreignEpochs = Copies.of(foreignEpochs);
  }

  public boolean hasLeader() {
    return knowsLeader.orElse(false);
  }

  public Epoch epoch() {
    return new Epoch(count, nonce);
  }
}
