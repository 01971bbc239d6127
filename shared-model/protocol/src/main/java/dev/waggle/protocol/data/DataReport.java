package dev.waggle.protocol.data;

import dev.waggle.model.api.DataSize;
import dev.waggle.model.meta.Sha256;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's complete answer to a {@link DataQuery}.
 *
 * @param storage equal for nodes that share one engine, and only for those
 * @param volumes the queried volumes that exist on the node's own disk
 * @param paths one entry for each queried path
 * @param containers all containers, running or not, with a queried mount, project or directory
 * @param imageVolumes the {@code VOLUME}s of each image of the query that the node has
 * @param remoteVolumes the volumes, queried by full name, that are on a file server or use a
 *     plugin. A spec does not reveal this for an external volume
 * @param imagesFromRegistry whether each image was pulled from or pushed to its repository; no
 *     entry if the engine cannot tell
 * @param formerNodes the nodes that the machine was before
 * @param digests of the queried files; no entry for one that the node cannot read in time
 * @param oldCopies the keys of the data that the node has marked as left by a move
 * @param sizes by volume name or path; none from a node that cannot read all files
 * @param created when each volume or path was created, if the node can tell
 * @param written by service, some of the files that its tasks have written outside their mounts
 * @param settings for each volume that a stack has created, and that was queried by full name, the
 *     {@linkplain #settingsOf digest} of its driver and options
 */
@RecordBuilder
public record DataReport(
    String storage,
    List<VolumeCopy> volumes,
    List<HostPath> paths,
    List<DataUser> containers,
    Map<String, List<String>> imageVolumes,
    List<String> remoteVolumes,
    Map<String, Boolean> imagesFromRegistry,
    List<FormerNode> formerNodes,
    Map<String, Map<String, String>> digests,
    Optional<List<String>> oldCopies,
    Map<String, DataSize> sizes,
    Map<String, Instant> created,
    Optional<Map<String, List<String>>> written,
    Optional<Map<String, String>> settings)
    implements DataReportBuilder.With {
  public DataReport(
      String storage,
      List<VolumeCopy> volumes,
      List<HostPath> paths,
      List<DataUser> containers,
      Map<String, List<String>> imageVolumes) {
    this(
        storage,
        volumes,
        paths,
        containers,
        imageVolumes,
        List.of(),
        Map.of(),
        List.of(),
        Map.of(),
        Optional.of(List.of()),
        Map.of(),
        Map.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** A digest, because a volume's options may have a password. */
  public static String settingsOf(String driver, Map<String, String> options) {
    StringBuilder text =
        new StringBuilder(driver.isEmpty() ? "local" : driver.replaceFirst(":latest$", ""));
    new TreeMap<>(options).forEach((key, value) -> text.append("\0" + key + "=" + value));
    return Sha256.hex(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * A volume of the driver {@code local}.
   *
   * @param empty whether it is known to have no file
   * @param anonymous whether the engine has chosen its name
   */
  public record VolumeCopy(String name, boolean empty, boolean anonymous) {}

  /** What is at a path. */
  public enum Content {
    MISSING,
    /** A directory without entries, or a file without bytes. */
    EMPTY,
    /** Any other directory or file, also one that exists and cannot be read. */
    FILLED,
    /** A socket, a device or a pipe. */
    SPECIAL,
    /** The node cannot tell whether it exists. */
    UNKNOWN
  }

  /**
   * A path on the engine's host.
   *
   * @param anchor the path if it exists, else its nearest ancestor that does
   * @param identity of the anchor: equal on two nodes only if it is the same inode of one kernel
   * @param network whether the anchor is on a network or cluster file system
   */
  public record HostPath(
      String path, Content content, String anchor, String identity, boolean network) {}

  /**
   * A container.
   *
   * @param running also if it is paused or restarting
   * @param task the task id; empty unless the container is a swarm task
   * @param project Compose's project, or the task's stack; may be empty text
   * @param service Compose's service, or the task's without the stack's prefix; may be empty text
   * @param directory that of Compose's project, on the machine where Compose was called
   */
  public record DataUser(
      String name,
      boolean running,
      String task,
      String project,
      String service,
      List<UsedMount> mounts,
      Optional<String> directory) {
    public DataUser(
        String name,
        boolean running,
        String task,
        String project,
        String service,
        List<UsedMount> mounts) {
      this(name, running, task, project, service, mounts, Optional.empty());
    }

    public boolean isOfCompose() {
      return task.isEmpty() && !project.isEmpty();
    }
  }

  /**
   * A volume or bind of a container.
   *
   * @param source the volume's name, or the bind's absolute path
   * @param anonymous whether the engine has chosen the volume's name
   */
  public record UsedMount(String source, String target, boolean writable, boolean anonymous) {}
}
