package dev.waggle.protocol.data;

import dev.waggle.model.policy.LocalData;
import java.util.Map;
import java.util.Optional;

/**
 * A manager's request in a call that moves data. The call has the frames of exec: each step is an
 * {@code OPEN}, and ends with a {@code READY} that has its {@link Result}, or with a {@code
 * REFUSAL}. An archive is {@code DATA} frames before the source's result. To the target it ends
 * with an {@code END}.
 *
 * @param name a volume's name, or an absolute path
 * @param path the host path that a service's spec gives the data
 * @param source what the source node has reported; for steps of the target
 */
public record MoveStep(Kind kind, String name, Optional<String> path, Optional<Source> source) {
  public static final byte CALL_TYPE = 4;

  public LocalData data() {
    return new LocalData(LocalData.named(name).key(), name, path, "", true);
  }

  public enum Kind {
    /** Source: describes the data, while tasks may use it. */
    MEASURE,
    /** Target: refuses data that it cannot take. Without a source, it refuses if it has a copy. */
    CHECK,
    /** Source: writes the archive. */
    SEND,
    /** Target: unpacks the archive into a staging directory, which lasts as long as the call. */
    RECEIVE,
    /** Both: reads again what this call has sent or received. */
    DIGEST,
    /** Target: renames the copy into place. */
    INSTALL,
    /** Source: marks its data as an old copy, after the pin has moved. */
    MARK,
    /** Any node: makes its old copy count as current. */
    UNMARK,
    /** Any node: refuses data that it cannot remove. */
    CHECK_REMOVAL,
    /** Any node: deletes the data, unless a move has installed any since this call's check. */
    REMOVE
  }

  /**
   * @param bytes the disk usage; 0 unless it was measured
   * @param identity equal on two nodes if they may see the same files
   * @param hasOptions whether it is a volume with driver options. They are not sent, or a worker
   *     could choose the path that another node writes
   * @param parents the directories above the data, by their real paths
   */
  public record Source(
      long bytes,
      String realPath,
      String identity,
      Map<String, String> labels,
      boolean hasOptions,
      Map<String, Parent> parents) {}

  /**
   * @param permissions such as {@code rwxr-x---}
   */
  public record Parent(int uid, int gid, String permissions) {}

  /**
   * @param source after a step that reads it; empty if the data does not exist
   * @param setAside the new name of the target's own data
   */
  public record Result(
      Optional<Source> source, Optional<String> digest, Optional<String> setAside) {
    public static final Result NONE = ofSetAside(Optional.empty());

    public static Result of(Source source) {
      return new Result(Optional.of(source), Optional.empty(), Optional.empty());
    }

    public static Result ofDigest(String digest) {
      return new Result(Optional.empty(), Optional.of(digest), Optional.empty());
    }

    public static Result ofSetAside(Optional<String> name) {
      return new Result(Optional.empty(), Optional.empty(), name);
    }
  }
}
