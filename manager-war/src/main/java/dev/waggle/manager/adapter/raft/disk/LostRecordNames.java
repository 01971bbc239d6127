package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.membership.raft.LostRecord;
import java.security.SecureRandom;

/** Gives a record that was found lost the name by which the operator accepts it. */
final class LostRecordNames {
  private static final String LETTERS = "abcdefghjkmnpqrstuvwxyz23456789";
  private static final SecureRandom RANDOM = new SecureRandom();

  private LostRecordNames() {}

  static LostRecord of(long index, long term, boolean voters) {
    StringBuilder name = new StringBuilder();
    RANDOM.ints(4, 0, LETTERS.length()).forEach(i -> name.append(LETTERS.charAt(i)));
    return new LostRecord(index, term, voters, name.toString());
  }

  /** One of which only the place is known. */
  static LostRecord at(long index) {
    return of(index, LostRecord.UNKNOWN, true);
  }
}
