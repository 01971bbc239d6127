package dev.waggle.manager.adapter.raft.disk;

/**
 * Detects the zeros that a power cut leaves if the file's length reached the disk before its data.
 * Valid records have no such run of zeros, in the header or the encrypted payload.
 */
final class Zeros {
  private static final int MIN_RUN = 16;

  private static final int MIN_RUN_AT_END = 4;

  private static final int SECTOR = 512;

  private Zeros() {}

  /**
   * Returns how many leading bytes of a write must be fsynced before the rest: those before the
   * next sector boundary, if they are fewer than {@link #MIN_RUN}. If only they were lost, the few
   * zeros would look like damage, not like a torn write.
   */
  static int bytesToSyncFirst(long at, int length) {
    int left = (int) (SECTOR - at % SECTOR);
    return left < MIN_RUN && left < length ? left : 0;
  }

  /**
   * Whether a run of zeros begins at one of the offsets from {@code from} to {@code to}.
   *
   * @param end where the record or the file ends: a shorter run counts if it reaches the end
   */
  static boolean hasRunIn(byte[] file, int from, int to, int end) {
    for (int at = from; at < to; at++) {
      if (isRun(file, at, end)) {
        return true;
      }
    }
    return false;
  }

  static boolean isAllZeros(byte[] file, int from) {
    for (int at = from; at < file.length; at++) {
      if (file[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isRun(byte[] file, int from, int end) {
    int at = from;
    while (at < end && at < from + MIN_RUN && file[at] == 0) {
      at++;
    }
    return at == from + MIN_RUN || (at == end && at >= from + MIN_RUN_AT_END);
  }
}
