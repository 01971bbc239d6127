package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.protocol.data.DataReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What a move needs from the engine. Calls throw {@code EngineFailure}. */
public interface VolumeEngine {
  /**
   * @param directory where its files are; empty for a device, a file server or a plugin
   * @param isBound whether its options name that directory
   */
  record LocalVolume(
      Optional<String> directory,
      boolean isBound,
      Map<String, String> labels,
      boolean hasOptions) {}

  /**
   * The engine's data root. Fails unless this process can read and write all the engine's files.
   */
  Path dataRoot();

  /** Whether the engine is known not to see the path. */
  boolean lacks(Path path);

  Optional<LocalVolume> volume(String name);

  void createVolume(String name, Map<String, String> labels, Map<String, String> options);

  /** Notes that the data on this machine is, as of now, that of the present node. */
  void noteData();

  /** Returns the containers that matter, and that the engine confirms to be running. */
  List<DataReport.DataUser> runningContainers(Predicate<DataReport.DataUser> matters);

  /** The containers that mount the volume, in any state. */
  List<DataReport.DataUser> containersWith(String volume);

  /** First removes these containers. Fails if one of them runs, or another has the volume. */
  void removeVolume(String name, List<String> containers);

  /** Unlike {@link #dataRoot}, it needs no access to the engine's files. */
  Optional<OldCopies> oldCopies();
}
