package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.UnlockKeys;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.UnlockedCredentials;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A {@link FileSet} whose keys may be sealed, which means encrypted with the autolock key. One file
 * then holds the keys of the node, the Raft log and the saved damaged logs, so that enabling,
 * disabling or rotating autolock is one atomic change. Only {@link #isLocked} is thread-safe.
 */
final class SealedFiles {
  /** The file with the version (swarm epoch and log index) of the applied autolock setting. */
  static final String VERSION = "lock.version";

  /**
   * The file with the new unlock key, encrypted under each older key that the operator may hold,
   * one per line. It exists until the new key is fetched, and is empty if there is no older key.
   */
  static final String HANDOVER = "lock.handover";

  /** The sealed entry that lists the unlock keys that the operator may hold, one per line. */
  private static final String HELD = "held";

  private static final List<String> KEYS = List.of(NodeDirectory.KEY, DataDirectory.RAFT_KEY);
  private static final MembershipFile NO_KEYS =
      new MembershipFile(MembershipFile.FORMAT, true, Map.of());

  private final FileSet files;
  private final DamagedLogs damagedLogs;
  private final UnlockedCredentials agentCredentials;
  private Optional<String> unlockKey = Optional.empty();
  private MembershipFile keys = NO_KEYS;
  private volatile boolean locked;

  /** Commits a change: {@link FileSet#change} or {@link FileSet#begin}. */
  interface Commit {
    void apply(Map<String, Optional<byte[]>> changed) throws IOException;
  }

  SealedFiles(FileSet files, DamagedLogs damagedLogs, UnlockedCredentials agentCredentials) {
    this.files = files;
    this.damagedLogs = damagedLogs;
    this.agentCredentials = agentCredentials;
  }

  /** Drops the keys from memory, which locks a sealed set. */
  void forgetKeys() {
    locked = isSealed();
    cacheKeys(Optional.empty(), NO_KEYS);
  }

  /** Deletes plaintext copies of sealed keys, which a killed process may have left. */
  void deletePlaintextKeys() throws IOException {
    if (isSealed()) {
      damagedLogs.deleteKeys();
    }
  }

  boolean isSealed() {
    return files.get(NodeDirectory.SEALED).isPresent();
  }

  boolean isLocked() {
    return locked;
  }

  /** Unlocks with the unlock key or a {@link #HANDOVER} key; false if wrong. Writes nothing. */
  boolean unlock(byte[] givenKey) {
    return open(givenKey)
        || text(HANDOVER)
            .lines()
            .flatMap(line -> unwrap(line, givenKey).stream())
            .anyMatch(this::open);
  }

  private boolean open(byte[] key) {
    Optional<MembershipFile> decrypted =
        files.get(NodeDirectory.SEALED).flatMap(text -> KeySeal.open(text, key));
    if (decrypted.isPresent()) {
      cacheKeys(Optional.of(UnlockKeys.text(key)), decrypted.get());
      locked = false;
    }
    return decrypted.isPresent();
  }

  private static Optional<byte[]> unwrap(String line, byte[] givenKey) {
    return KeySeal.open(Base64.getDecoder().decode(line), givenKey)
        .flatMap(wrapped -> wrapped.file(HANDOVER));
  }

  private static Optional<byte[]> handover(LockSetting next) {
    if (next.heldKeys().isEmpty()) {
      return Optional.empty();
    }
    String key = next.key().orElseThrow();
    MembershipFile wrapped = NO_KEYS.with(Map.of(HANDOVER, UnlockKeys.parse(key)), true);
    return Optional.of(
        next.heldKeys().stream()
            .filter(held -> !held.equals(key))
            .map(held -> KeySeal.seal(wrapped, UnlockKeys.parse(held).orElseThrow()))
            .map(Base64.getEncoder()::encodeToString)
            .collect(Collectors.joining("\n"))
            .getBytes(UTF_8));
  }

  /** Whether the operator has not yet fetched the only unlock key. Works while locked. */
  boolean hasOnlyUnfetchedKey() {
    return files.get(HANDOVER).filter(others -> others.length == 0).isPresent();
  }

  LockSetting setting() {
    requireUnlocked();
    ByteBuffer version =
        ByteBuffer.wrap(Arrays.copyOf(files.get(VERSION).orElse(new byte[0]), 2 * Long.BYTES));
    List<String> held = new String(keys.file(HELD).orElse(new byte[0]), UTF_8).lines().toList();
    return new LockSetting(unlockKey, version.getLong(), version.getLong(), held);
  }

  Optional<byte[]> get(String name) {
    requireUnlocked();
    return keys.file(name).or(() -> files.get(name));
  }

  private void requireUnlocked() {
    if (locked) {
      throw new IllegalStateException(LocalSwarm.IS_LOCKED);
    }
  }

  /**
   * Atomically replaces files and applies the autolock setting.
   *
   * @param changed the new contents by file name; an empty value deletes. With autolock, a damaged
   *     log's key is passed under that log's name.
   */
  void change(Map<String, Optional<byte[]>> changed, LockSetting next, Commit commit)
      throws IOException {
    Map<String, Optional<byte[]>> updates = new TreeMap<>(changed);
    KEYS.forEach(name -> updates.putIfAbsent(name, get(name)));
    updates.put(VERSION, version(next));
    MembershipFile sealed =
        next.key().isPresent() ? extractKeys(updates, next.heldKeys()) : NO_KEYS;
    updates.put(HANDOVER, handover(next));
    updates.put(
        NodeDirectory.SEALED,
        next.key().map(key -> KeySeal.seal(sealed, UnlockKeys.parse(key).orElseThrow())));
    commit.apply(updates);
    cacheKeys(next.key(), sealed);
    deletePlaintextKeys();
  }

  private static Optional<byte[]> version(LockSetting setting) {
    return setting.isAfter(LockSetting.NONE)
        ? Optional.of(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(setting.epoch())
                .putLong(setting.index())
                .array())
        : Optional.empty();
  }

  /** Collects all keys to seal, and marks their plaintext files in {@code updates} for deletion. */
  private MembershipFile extractKeys(Map<String, Optional<byte[]>> updates, List<String> held)
      throws IOException {
    Map<String, Optional<byte[]>> toSeal = new TreeMap<>();
    for (String name : KEYS) {
      toSeal.put(name, updates.getOrDefault(name, Optional.empty()));
    }
    for (String log : damagedLogs.names()) {
      toSeal.put(log, updates.getOrDefault(log, keys.file(log)).or(() -> damagedLogs.key(log)));
    }
    updates.replaceAll((name, bytes) ->
        toSeal.containsKey(name) || DamagedLogs.isDamagedLogName(name) ? Optional.empty() : bytes);
    if (!held.isEmpty()) {
      toSeal.put(HELD, Optional.of(String.join("\n", held).getBytes(UTF_8)));
    }
    return NO_KEYS.with(toSeal, true);
  }

  /** Writes each damaged log's key next to it in plaintext, before autolock is switched off. */
  void unsealDamagedLogKeys() throws IOException {
    for (String log : damagedLogs.names()) {
      Optional<byte[]> key = keys.file(log);
      if (key.isPresent()) {
        damagedLogs.putKey(log, key.get());
      }
    }
  }

  private void cacheKeys(Optional<String> key, MembershipFile decrypted) {
    unlockKey = key;
    keys = decrypted;
    agentCredentials.set(
        decrypted
            .file(NodeDirectory.KEY)
            .map(nodeKey ->
                new NodeCredentials(
                    text(NodeDirectory.CERTIFICATE),
                    new String(nodeKey, UTF_8),
                    text(NodeDirectory.ROOT))));
  }

  private String text(String name) {
    return new String(files.get(name).orElse(new byte[0]), UTF_8);
  }
}
