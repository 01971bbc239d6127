package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LostRecord;
import java.security.SecureRandom;

/** Gives a lost log record the random name that the operator passes to {@code --accept-cut}. */
final class LostRecordNames {
  private static final String LETTERS = "abcdefghjkmnpqrstuvwxyz23456789";
  private static final SecureRandom RANDOM = new SecureRandom();

  private LostRecordNames() {}

  static LostRecord of(long index, long term, boolean changesVoters) {
    StringBuilder name = new StringBuilder();
    RANDOM.ints(4, 0, LETTERS.length()).forEach(i -> name.append(LETTERS.charAt(i)));
    return new LostRecord(index, term, changesVoters, name.toString());
  }

  /** Creates a lost record of which only the index is known. */
  static LostRecord atIndex(long index) {
    return of(index, LostRecord.UNKNOWN, true);
  }
}
