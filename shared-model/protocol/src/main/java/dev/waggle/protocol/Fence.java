package dev.waggle.protocol;

import dev.waggle.model.id.ClusterId;

/**
 * The fencing token of an assignment message. Within one swarm, fences are ordered by epoch, term
 * and index. An agent ignores messages below the highest fence that it has seen.
 *
 * @param epoch increases each time that the swarm is recreated from one manager
 * @param term the Raft term of the leader that sent the message
 * @param index the log index of the state that the message was computed from
 */
public record Fence(ClusterId swarm, long epoch, long term, long index) {
  /** Whether this fence is older than {@code other}, which must be of the same swarm. */
  public boolean isBelow(Fence other) {
    if (epoch != other.epoch) {
      return epoch < other.epoch;
    }
    return term != other.term ? term < other.term : index < other.index;
  }

  @Override
  public String toString() {
    return swarm + "/" + epoch + "/" + term + "/" + index;
  }
}
