package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.stack.StackCodec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** Sizes and hashes values in the Raft log's encoding, which includes the data of secrets. */
public final class LogCodec implements StackCodec {
  private static final int HASH_BYTES = 8;

  @Override
  public long bytes(Object value) {
    return EngineJson.log().toCbor(value).length;
  }

  @Override
  public String hash(List<?> values) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(EngineJson.log().toJsonBytes(values)),
              0,
              HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
