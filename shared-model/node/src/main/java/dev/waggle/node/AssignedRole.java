package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * {@code <data>/agent/role.json}: the role that the managers last assigned to this node. The agent
 * writes it, because it has the session. The manager WAR reads it, and renews the certificate. The
 * file is only a trigger: the leader's answer to the renewal decides the role.
 *
 * @param format the version of the file format
 * @param trust during a root rotation, the digest of the CA certificates to switch to
 */
public record AssignedRole(int format, Role role, Optional<String> trust) {
  public static final String NAME = "role.json";
  public static final int FORMAT = 1;

  public static Path file(Path data) {
    return data.resolve("agent").resolve(NAME);
  }

  /** The file's content. The stamp changes with each write, even of the same role. */
  public record Read(Role role, Optional<String> trust, String stamp) {}

  /** Returns {@code cached} if the file is unchanged, and empty if it is missing or unreadable. */
  public static Optional<Read> read(Path data, Optional<Read> cached) {
    Path file = file(data);
    try {
      String stamp = FileStamp.of(file);
      if (cached.filter(read -> read.stamp().equals(stamp)).isPresent()) {
        return cached;
      }
      AssignedRole assigned =
          EngineJson.log().fromJson(Files.readAllBytes(file), AssignedRole.class);
      return Optional.of(new Read(assigned.role(), assigned.trust(), stamp));
    } catch (IOException | MalformedJsonException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
