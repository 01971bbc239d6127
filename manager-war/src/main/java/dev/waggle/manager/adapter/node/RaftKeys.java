package dev.waggle.manager.adapter.node;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The format of {@code raft.key}: concatenated keys of 32 bytes, numbered from 1. */
public final class RaftKeys {
  static final int BYTES = 32;

  private RaftKeys() {}

  static byte[] withNewKey(byte[] keys) {
    byte[] newKey = new byte[BYTES];
    new SecureRandom().nextBytes(newKey);
    return ByteBuffer.allocate(keys.length + BYTES).put(keys).put(newKey).array();
  }

  public static Map<Integer, byte[]> byNumber(byte[] keys) {
    Map<Integer, byte[]> all = new TreeMap<>();
    for (int at = 0; at < keys.length; at += BYTES) {
      all.put(all.size() + 1, Arrays.copyOfRange(keys, at, at + BYTES));
    }
    return all;
  }
}
