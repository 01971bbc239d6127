package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.EngineDialect;
import java.util.Optional;

/** The versions that the host's engine supports, polled in the background. Never blocks. */
public interface EngineVersions {
  /** Returns the API versions that the engine last reported. */
  EngineDialect dialect();

  /** Returns the engine's {@code Builder-Version} header; empty if it sends none. */
  Optional<String> builder();
}
