package dev.waggle.model.spec.container;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** The file as which a container sees a secret or config. The mode is a decimal number. */
public record FileTarget(
    Optional<String> name,
    Optional<String> uid,
    Optional<String> gid,
    Optional<Long> mode,
    Extra extra) {
  /** The mode of a config that the node unpacks to a read-only directory, as in {@code stat}. */
  public static final long DIRECTORY_MODE = 040555;

  public boolean isDirectory() {
    return mode.orElse(0L) == DIRECTORY_MODE;
  }
}
