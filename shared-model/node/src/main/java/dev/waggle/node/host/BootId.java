package dev.waggle.node.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The kernel's boot id. A new one means that no process of the earlier boot runs any more. */
public final class BootId {
  /** A constant, so that the launcher can use it without this class on its class path. */
  public static final String FILE = "/proc/sys/kernel/random/boot_id";

  private BootId() {}

  /** Empty where the kernel has none. */
  public static Optional<String> read() {
    try {
      return Optional.of(Files.readString(Path.of(FILE)).strip()).filter(id -> !id.isEmpty());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
