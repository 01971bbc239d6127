package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.EngineDialect;
import java.util.Optional;

/** What the host's engine speaks, kept up to date in the background; never blocks. */
public interface EngineVersions {
  /** What the engine serves, or did when it last answered. */
  EngineDialect dialect();

  /** Which builder the engine wants clients to use, in its own word; empty if it names none. */
  Optional<String> builder();
}
