package dev.waggle.manager.core.commands.stack;

import java.util.List;

/** Serialization and hashing for stacks, which need a library. All methods are pure. */
public interface StackCodec {
  /** Returns the size of a record as encoded in the Raft log. */
  long bytes(Object value);

  /** A short hash of records, texts and lists of them. */
  String hash(List<?> values);
}
