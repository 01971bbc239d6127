package dev.waggle.protocol;

/**
 * A generation of a swarm. A new one starts when the swarm is recreated from one manager's data.
 *
 * @param count increases with each epoch; assignments are fenced by it
 * @param nonce random, to distinguish two epochs that started independently with the same count
 */
public record Epoch(long count, String nonce) {
  public Epoch {
    if (count < 1) {
      throw new IllegalArgumentException("epoch: " + count);
    }
  }

  /** This text is part of the Raft group's name. */
  @Override
  public String toString() {
    return count + "-" + nonce;
  }
}
