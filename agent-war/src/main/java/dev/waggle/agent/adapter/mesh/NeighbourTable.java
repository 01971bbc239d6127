package dev.waggle.agent.adapter.mesh;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The size of the kernel's ARP table. All containers of a host share it, and Linux's 1,024 entries
 * are used up by 40 tasks that each talk to 26 others.
 */
final class NeighbourTable {
  private static final Logger LOG = System.getLogger(NeighbourTable.class.getName());

  /** The limits exist only in the host's initial network namespace. */
  static final Path SETTINGS = Path.of("/proc/sys/net/ipv4/neigh/default");

  /** Docker's values. The hard limit comes first, so that none is ever above the next. */
  private static final List<Map.Entry<String, Long>> LIMITS =
      List.of(
          Map.entry("gc_thresh3", 65_536L),
          Map.entry("gc_thresh2", 49_152L),
          Map.entry("gc_thresh1", 8_192L));

  private NeighbourTable() {}

  /** Raises each limit that is too low. Skips limits that are absent or read-only. */
  static void raiseLimits(Path settings) {
    for (Map.Entry<String, Long> limit : LIMITS) {
      Path file = settings.resolve(limit.getKey());
      String current = HostFiles.read(file).strip();
      if (current.matches("[0-9]{1,10}")
          && Long.parseLong(current) < limit.getValue()
          && Files.isWritable(file)) {
        try {
          HostFiles.change(file, current, limit.getValue().toString());
        } catch (IOException _) {
          LOG.log(
              Level.WARNING,
              "cannot enlarge the ARP table: sysctl net.ipv4.neigh.default.{0}",
              limit);
        }
      }
    }
  }
}
