package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** Reads when the volumes and paths of a report were created. */
public final class CreationTimes {
  private static final Logger LOG = System.getLogger(CreationTimes.class.getName());

  private CreationTimes() {}

  /** Returns the times by volume name or path. */
  public static Map<String, Instant> of(Path dataRoot, DataReport report) {
    Map<String, Instant> times = new TreeMap<>();
    for (DataReport.VolumeCopy volume : report.volumes()) {
      // The engine changes the directory around the data only when it creates the volume.
      addTime(times, volume.name(), dataRoot.resolve("volumes").resolve(volume.name()), false);
    }
    for (DataReport.HostPath path : report.paths()) {
      if (path.content() == Content.FILLED || path.content() == Content.EMPTY) {
        addTime(times, path.path(), Path.of(path.path()), path.content() == Content.FILLED);
      }
    }
    return times;
  }

  /** Without a birth time Java gives the last change, which says nothing of data that is in use. */
  private static void addTime(Map<String, Instant> times, String name, Path path, boolean changes) {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      boolean isUnknown = changes && file.creationTime().equals(file.lastModifiedTime());
      times.put(name, isUnknown ? Instant.EPOCH : file.creationTime().toInstant());
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot read {0}: {1}", path, e.toString());
    }
  }
}
