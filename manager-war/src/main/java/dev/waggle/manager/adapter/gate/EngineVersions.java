package dev.waggle.manager.adapter.gate;

import java.util.Optional;

/** What the host's engine speaks, kept up to date in the background; never blocks. */
interface EngineVersions {
  /** What the engine serves, or did when it last answered. */
  EngineDialect dialect();

  /** Which builder the engine wants clients to use, in its own word; empty if it names none. */
  Optional<String> builder();
}
