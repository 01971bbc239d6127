package dev.waggle.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Records file writes and fsyncs with the JVM's flight recorder. A test that only kills processes
 * does not notice a missing fsync, because the page cache survives.
 */
public final class DiskWatch {
  private static final String WRITE = "jdk.FileWrite";
  private static final String FORCE = "jdk.FileForce";

  @FunctionalInterface
  public interface Action {
    void run() throws IOException;
  }

  private DiskWatch() {}

  /**
   * Each write and each force in a directory, in their order: {@code write entries}, {@code force
   * entries}; that of the directory itself is {@code force .}
   */
  public static List<String> during(Path directory, Action action) throws IOException {
    Path dump = Files.createTempFile("disk", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable(WRITE).withoutThreshold();
      recording.enable(FORCE).withoutThreshold();
      recording.start();
      action.run();
      recording.stop();
      recording.dump(dump);
      return RecordingFile.readAllEvents(dump).stream()
          .filter(event -> path(event).startsWith(directory))
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> step(event, directory))
          .toList();
    } finally {
      Files.delete(dump);
    }
  }

  private static Path path(RecordedEvent event) {
    return event.hasField("path") ? Path.of(event.getString("path")) : Path.of("");
  }

  private static String step(RecordedEvent event, Path directory) {
    String name = directory.relativize(path(event)).toString();
    String verb = event.getEventType().getName().equals(WRITE) ? "write " : "force ";
    return verb + (name.isEmpty() ? "." : name);
  }
}
