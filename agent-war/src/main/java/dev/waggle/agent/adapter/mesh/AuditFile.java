package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.json.EngineJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Stores the last {@link Audit}, the engine's container and bridge facts. The engine may be down
 * when another agent process takes over this machine's mesh and needs them.
 */
final class AuditFile {
  private final Path file;

  AuditFile(Path directory) {
    file = directory.resolve("audit.json");
  }

  boolean exists() {
    return Files.exists(file);
  }

  Audit read() {
    try {
      return EngineJson.log()
          .fromJson(HostFiles.read(file).getBytes(StandardCharsets.UTF_8), Audit.class);
    } catch (RuntimeException _) {
      return Audit.CLEAN; // the file is missing, or from another version
    }
  }

  void write(Audit audit) {
    Audit facts = new Audit(audit.strangeMacs(), audit.proxied(), audit.bridges(), List.of());
    HostFiles.replace(
        file, new String(EngineJson.log().toJsonBytes(facts), StandardCharsets.UTF_8));
  }
}
