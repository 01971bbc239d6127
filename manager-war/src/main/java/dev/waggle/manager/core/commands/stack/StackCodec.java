package dev.waggle.manager.core.commands.stack;

import java.util.List;

/** Port: what the core cannot compute without a library. All calls are pure. */
public interface StackCodec {
  /** Of a record, as the log has it. */
  long bytes(Object value);

  /** A short hash of records, texts and lists of them. */
  String hash(List<?> values);
}
