package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.unknown;
import static dev.waggle.cli.doctor.Finding.warn;
import static dev.waggle.model.meta.ShellWord.argument;

import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks the free space and fsync latency of the data directory's file system. */
final class Disk {
  private static final String DISK = "disk";
  private static final long FAIL_BELOW_MB = 200;
  private static final long WARN_BELOW_MB = 1_000;

  /** Each write to the swarm waits for an fsync. */
  private static final long SLOW_MILLIS = 100;

  private static final int SYNCS = 5;

  private Disk() {}

  /** Checks the directory or its nearest existing parent. Leaves no file behind. */
  static Finding check(Path data) {
    Path directory = data;
    while (!Files.exists(directory) && directory.getParent() != null) {
      directory = directory.getParent();
    }
    if (!Files.isDirectory(directory)) {
      return fail(DISK, directory + " is not a directory", "waggle doctor --data-dir DIR");
    }
    try {
      if (!Files.isWritable(directory) && !Files.getFileStore(directory).isReadOnly()) {
        return unknown(
            DISK,
            "this user cannot write to " + directory + ": run the check as the node's user",
            "sudo -u "
                + argument(Files.getOwner(directory).getName())
                + " waggle doctor --data-dir "
                + argument(data));
      }
      FileStore store = Files.getFileStore(directory);
      return evaluate(
          directory, store.type(), store.getUsableSpace() >> 20, fsyncMillis(directory));
    } catch (IOException e) {
      return fail(
          DISK,
          "cannot write to " + directory + ": " + e.getMessage(),
          "df -h "
              + argument(directory)
              + "; df -i "
              + argument(directory)
              + "; findmnt -T "
              + argument(directory));
    }
  }

  static Finding evaluate(Path directory, String type, long freeMb, long fsyncMillis) {
    String free = directory + " has " + freeMb + " MB free";
    String[] makeRoom = makeRoom(directory);
    if (freeMb < FAIL_BELOW_MB) {
      return fail(DISK, free + "; on a full disk the swarm accepts only small changes", makeRoom);
    }
    if (Set.of("tmpfs", "ramfs").contains(type)) {
      return warn(
          DISK,
          directory + " is in memory, so a reboot loses the node's identity and log",
          "waggle node --data-dir /var/lib/waggle");
    }
    if (freeMb < WARN_BELOW_MB) {
      return warn(DISK, free, makeRoom);
    }
    String fsync = "an fsync takes " + fsyncMillis + " ms";
    return fsyncMillis > SLOW_MILLIS
        ? warn(
            DISK,
            fsync + " in " + directory + ", and each write to the swarm waits for one",
            "iostat -x 2 3")
        : ok(DISK, free + ", " + fsync);
  }

  static String[] makeRoom(Path directory) {
    return Stream.concat(Stream.of("df -h " + argument(directory)), DiskSpace.REMEDIES.stream())
        .toArray(String[]::new);
  }

  /** Returns the median. The file is unlinked on open, so a starting node never sees it. */
  private static long fsyncMillis(Path directory) throws IOException {
    long[] nanos = new long[SYNCS];
    try (FileChannel file =
        FileChannel.open(
            directory.resolve(".doctor-" + UUID.randomUUID()),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      for (int i = 0; i < SYNCS; i++) {
        long began = System.nanoTime();
        file.write(ByteBuffer.allocate(4_096));
        file.force(false);
        nanos[i] = System.nanoTime() - began;
      }
    }
    Arrays.sort(nanos);
    return TimeUnit.NANOSECONDS.toMillis(nanos[SYNCS / 2]);
  }
}
