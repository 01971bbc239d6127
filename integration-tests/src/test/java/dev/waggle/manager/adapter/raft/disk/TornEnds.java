package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Simulates a torn write after the last fsynced record of a Raft log. */
public final class TornEnds {
  private static final int MAX_ZEROS = 9_000;
  private static final int MAX_PAYLOAD = 6_000;

  private TornEnds() {}

  /**
   * Adds nothing, zeros, or the beginning of the record that would have come next, at random. A log
   * that is torn already stays as it is.
   *
   * @param data a node's data directory; the node does not run
   * @return a description of the result
   */
  public static String tear(Path data, Random random) throws IOException {
    Path entries = data.resolve("raft/entries");
    byte[] file = Files.readAllBytes(entries);
    Optional<RecordHead> last = lastIfWhole(file);
    if (last.isEmpty()) {
      return "without a whole last record";
    }
    byte[] torn = new byte[0];
    String what = "whole";
    int chance = random.nextInt(3);
    if (chance == 1) {
      torn = new byte[1 + random.nextInt(MAX_ZEROS)];
      what = torn.length + " zeros";
    } else if (chance == 2) {
      byte[] next = next(last.get(), random);
      torn = Arrays.copyOf(next, 1 + random.nextInt(next.length - 1));
      what = torn.length + " of " + next.length + " bytes";
    }
    Files.write(entries, torn, StandardOpenOption.APPEND);
    return what;
  }

  /** The key does not matter: nobody decrypts a record that is not whole. */
  private static byte[] next(RecordHead last, Random random) {
    byte[] payload = new byte[1 + random.nextInt(MAX_PAYLOAD)];
    random.nextBytes(payload);
    return EntryRecord.encode(
        last.index() + 1,
        new LogEntry(last.term(), payload),
        last.index() + 1,
        last.commit(),
        LogCipher.of(Map.of(1, new byte[32])));
  }

  private static Optional<RecordHead> lastIfWhole(byte[] file) {
    int at = FileFrame.size(new byte[2 * Long.BYTES]);
    Optional<RecordHead> last = Optional.empty();
    for (Optional<RecordHead> head = RecordHead.read(file, at);
        head.isPresent();
        head = RecordHead.read(file, at)) {
      last = head;
      at += head.get().sizeOfRecord();
    }
    return at == file.length ? last : Optional.empty();
  }
}
