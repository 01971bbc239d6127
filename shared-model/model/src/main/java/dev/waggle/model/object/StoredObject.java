package dev.waggle.model.object;

import dev.waggle.model.meta.Version;

/** An object of the replicated state. Each kind has its own table. */
public sealed interface StoredObject
    permits Node,
        Service,
        Task,
        Network,
        Secret,
        Config,
        Volume,
        Cluster,
        RetainedSpec,
        ConsoleSession,
        StackRevision,
        StackValues,
        StoredImage {
  /** The object's key in its table: its id, or a composite key if it has none. */
  String key();

  /** Log index of the last change. */
  Version version();
}
