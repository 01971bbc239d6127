package dev.waggle.manager.adapter.raft.disk;

/**
 * What a power cut leaves where a file system had written the length before the data. Records have
 * no such run of zeros: their payload is encrypted, and their head is not so empty.
 */
final class Zeros {
  private static final int RUN = 16;

  private static final int LAST_RUN = 4;

  private static final int SECTOR = 512;

  private Zeros() {}

  /**
   * How many bytes of a write over zeros must be on the disk before the rest: those in front of the
   * next sector, if they are too few for a run. Their loss alone would look like damage.
   */
  static int unsafeStart(long at, int length) {
    int left = (int) (SECTOR - at % SECTOR);
    return left < RUN && left < length ? left : 0;
  }

  /**
   * Whether a run of zeros begins at one of the offsets from {@code from} to {@code to}.
   *
   * @param end where the record or the file ends: a shorter run in front of it says as much
   */
  static boolean beginIn(byte[] file, int from, int to, int end) {
    for (int at = from; at < to; at++) {
      if (isRun(file, at, end)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the file has only zeros from that offset on. */
  static boolean fill(byte[] file, int from) {
    for (int at = from; at < file.length; at++) {
      if (file[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isRun(byte[] file, int from, int end) {
    int at = from;
    while (at < end && at < from + RUN && file[at] == 0) {
      at++;
    }
    return at == from + RUN || (at == end && at >= from + LAST_RUN);
  }
}
