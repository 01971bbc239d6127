package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.stack.StackCodec;
import dev.waggle.model.meta.Sha256;
import java.util.List;

/** Sizes and hashes values in the Raft log's encoding, which includes the data of secrets. */
public final class LogCodec implements StackCodec {
  private static final int HASH_DIGITS = 16;

  @Override
  public long bytes(Object value) {
    return EngineJson.log().toCbor(value).length;
  }

  @Override
  public String hash(List<?> values) {
    return Sha256.hex(EngineJson.log().toJsonBytes(values)).substring(0, HASH_DIGITS);
  }
}
