package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.manager.adapter.node.upgrade.NodeFilesUpgrade;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.model.spec.Role;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.UnlockedCredentials;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's data directory, locked by this process, and the membership data stored in it. Every
 * change is atomic, and durable when its method returns. Files have mode 0600, directories 0700.
 * Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
  static final String RAFT = "raft";
  static final String SOCKET = "waggle.sock";
  static final String RAFT_KEY = "raft.key";
  static final String PENDING_JOIN = "join.json";
  static final String WIPING = "wiping";
  static final String RAFT_WIPING = "raft.wiping";

  private static final List<String> MEMBERSHIP = List.of(NodeDirectory.NAME, RAFT);

  static final Set<String> FILES =
      Set.of(
          NodeDirectory.IDENTITY,
          NodeDirectory.CERTIFICATE,
          NodeDirectory.KEY,
          NodeDirectory.ROOT,
          RAFT_KEY,
          NodeDirectory.SEALED,
          SealedFiles.VERSION,
          SealedFiles.HANDOVER,
          PENDING_JOIN,
          RAFT_WIPING);

  private final Path directory;
  private final DataDirectoryLock lock;
  private final Disk disk;
  private final DiskIdentity diskIdentity;
  private final NodeDirectory reader;
  private final FileSet files;
  private final DamagedLogs damagedLogs;
  private final SealedFiles keys;
  private final AtomicLong changes = new AtomicLong();
  private volatile Optional<GroupPrincipal> socketGroup = Optional.empty();
  private volatile CachedIdentity cached = new CachedIdentity(-1, Optional.empty());

  /** The cached identity, valid while the change count is the same. Only this process writes. */
  private record CachedIdentity(long changes, Optional<NodeIdentity> identity) {}

  private DataDirectory(
      Path directory, DataDirectoryLock lock, Disk disk, DiskIdentity diskIdentity) {
    this.directory = directory;
    this.lock = lock;
    this.disk = disk;
    this.diskIdentity = diskIdentity;
    this.reader = new NodeDirectory(directory);
    this.files = new FileSet(directory.resolve(NodeDirectory.NAME), FILES, disk);
    this.damagedLogs = new DamagedLogs(directory, disk);
    this.keys = new SealedFiles(files, damagedLogs, new UnlockedCredentials(directory));
  }

  /**
   * Locks the directory, creating it if needed, and completes any interrupted change.
   *
   * @param moved confirms that the directory was moved, and is not a copy of a running node
   * @throws DataDirectoryRefused if the directory is in use, not writable, not Waggle's, written by
   *     a newer version, a copy, or its path is too long for the socket
   */
  public static DataDirectory open(Path directory, boolean moved) {
    return open(directory, moved, new Disk(), DiskIdentities.machineId());
  }

  static DataDirectory open(Path directory, boolean moved, Disk disk, String machine) {
    Path absolute = directory.toAbsolutePath().normalize();
    DataDirectoryCheck.requireShortPath(absolute.resolve(SOCKET));
    try {
      Path path = DataDirectoryCheck.prepare(absolute);
      DataDirectoryLock lock = DataDirectoryLock.acquire(path);
      try {
        return recover(path, lock, moved, disk, machine);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new DataDirectoryRefused(
          "cannot use data directory " + absolute + ": " + DataDirectoryCheck.reason(e), e);
    }
  }

  private static DataDirectory recover(
      Path path, DataDirectoryLock lock, boolean moved, Disk disk, String machine)
      throws IOException {
    boolean isFormat1 = DataDirectoryCheck.requireKnownFormat(path, disk) < MembershipFile.FORMAT;
    DataDirectory dataDirectory =
        new DataDirectory(path, lock, disk, DiskIdentities.of(path, machine));
    for (String name : MEMBERSHIP) {
      Disk.ensureDirectory(path.resolve(name));
    }
    NodeFilesUpgrade.run(path, isFormat1, disk);
    dataDirectory.resumeWipe();
    dataDirectory.files.open(isFormat1);
    dataDirectory.keys.forgetKeys();
    dataDirectory.keys.deletePlaintextKeys();
    DataDirectoryCheck.ensureNewestFormat(path, disk);
    if (isFormat1 && dataDirectory.files.isEmpty()) {
      // In format 1, no files means that the node has left. Record that only after raising the
      // format: else an older version could still join a swarm here, and later seem to have left.
      dataDirectory.files.begin(Map.of());
    }
    if (dataDirectory.files.get(RAFT_WIPING).isPresent()) {
      dataDirectory.finishWipeOfRaft();
    }
    dataDirectory.requireSamePlace(moved);
    dataDirectory.dropLogsOfWorker(); // an older version left them at a demotion
    return dataDirectory;
  }

  private void requireSamePlace(boolean moved) {
    Optional<NodeIdentity> identity = identity();
    if (identity.isEmpty() || identity.get().diskIdentity().equals(diskIdentity)) {
      return;
    }
    if (!moved && !DiskIdentities.same(identity.get().diskIdentity(), diskIdentity)) {
      throw new DataDirectoryRefused(
          "data directory "
              + directory
              + " was copied or moved, so node "
              + identity.get().nodeId()
              + " may still run elsewhere; if it does not, start with --moved");
    }
    save(identity.get());
  }

  public Path directory() {
    return directory;
  }

  /** Where the local API listens; the path is short enough to be bound. */
  public Path socket() {
    return directory.resolve(SOCKET);
  }

  /**
   * Lets this group use the socket until the directory is opened again.
   *
   * @throws DataDirectoryRefused if this user cannot give files to that group
   */
  public void setSocketGroup(GroupPrincipal group) {
    SocketGroup.allowTraversal(group, directory);
    socketGroup = Optional.of(group);
  }

  public Optional<GroupPrincipal> socketGroup() {
    return socketGroup;
  }

  /** Returns the directory of the Raft log and snapshots. {@link #wipe} only empties it. */
  public Path raftDirectory() {
    return directory.resolve(RAFT);
  }

  /**
   * Returns a message for the operator if the node has lost its identity. In that state nothing can
   * be stored until {@link #wipe}.
   */
  public Optional<String> identityLoss() {
    return files
        .lossReason()
        .map(why ->
            "This node has lost its identity: "
                + why
                + ". Its containers keep running. Restore "
                + nodeDir()
                + " from a backup and restart the node, or leave the swarm with \"docker swarm"
                + " leave --force\" and join it again.");
  }

  /**
   * Returns the node's identity; empty outside a swarm, or if {@link #identityLoss}. Reads no file.
   */
  public Optional<NodeIdentity> identity() {
    if (files.lossReason().isPresent()) {
      return Optional.empty();
    }
    long now = changes.get();
    CachedIdentity last = cached;
    if (last.changes() != now) {
      last = new CachedIdentity(now, files.visible(NodeDirectory.IDENTITY).map(reader::decode));
      cached = last;
    }
    return last.identity();
  }

  /** Returns certificate, key and root CA; empty before the first install, and while locked. */
  public Optional<NodeCredentials> credentials() {
    return reader.credentials().or(this::credentialsAfterChange);
  }

  /** Reads again under the lock: autolock may be moving the key between file and memory. */
  private synchronized Optional<NodeCredentials> credentialsAfterChange() {
    return reader.credentials();
  }

  /**
   * Whether the keys are locked by autolock. If so, reading the log's key or changing any key
   * throws {@link IllegalStateException}.
   */
  public boolean isLocked() {
    return keys.isLocked();
  }

  /** Decrypts the keys for this process. Returns false if the unlock key is wrong. */
  public synchronized boolean unlock(byte[] key) {
    return keys.unlock(key);
  }

  /** Whether the swarm is new and the operator has not yet fetched its only unlock key. */
  public synchronized boolean hasOnlyUnfetchedKey() {
    return keys.hasOnlyUnfetchedKey();
  }

  /** Returns the autolock setting under which the keys are stored. */
  public synchronized LockSetting lockSetting() {
    return keys.setting();
  }

  /**
   * Stores the keys under this autolock setting. Each new unlock key also adds a new log key,
   * because the old one may survive in the blocks of a deleted file.
   *
   * @return whether a log key was added
   */
  public synchronized boolean applyLockSetting(LockSetting next) {
    boolean hasNewUnlockKey = next.key().isPresent() && !next.key().equals(keys.setting().key());
    Optional<byte[]> logKeys =
        keys.get(RAFT_KEY).map(old -> hasNewUnlockKey ? RaftKeys.withNewKey(old) : old);
    if (next.key().isEmpty()) {
      runChange(Set.of(RAFT_KEY), keys::unsealDamagedLogKeys);
    }
    change(Map.of(RAFT_KEY, logKeys), next);
    return hasNewUnlockKey && logKeys.isPresent();
  }

  /** Returns the join to resume; empty if none is in progress. */
  public synchronized Optional<PendingJoin> pendingJoin() {
    return files.get(PENDING_JOIN).map(json -> EngineJson.log().fromJson(json, PendingJoin.class));
  }

  public synchronized void save(PendingJoin join) {
    runChange(Set.of(PENDING_JOIN), this::resumeWipe);
    change(Map.of(PENDING_JOIN, Optional.of(EngineJson.log().toJsonBytes(join))));
  }

  /** Saves the identity, with this directory as its location. */
  public synchronized void save(NodeIdentity identity) {
    change(Map.of(NodeDirectory.IDENTITY, json(identity)));
  }

  /**
   * Makes the node a member atomically: saves identity and credentials, and ends the join. Its keys
   * are stored under the autolock setting from the start.
   */
  public synchronized void install(
      NodeIdentity identity, NodeCredentials credentials, LockSetting setting) {
    Map<String, Optional<byte[]>> updates = credentialFiles(credentials);
    updates.put(NodeDirectory.IDENTITY, json(identity));
    updates.put(PENDING_JOIN, Optional.empty());
    runChange(updates.keySet(), this::resumeWipe);
    runChange(updates.keySet(), () -> keys.change(updates, setting, files::begin));
  }

  /** Replaces certificate, key, root and identity together. */
  public synchronized void replace(NodeIdentity identity, NodeCredentials credentials) {
    Map<String, Optional<byte[]>> updates = credentialFiles(credentials);
    updates.put(NodeDirectory.IDENTITY, json(identity));
    change(updates, keys.setting());
  }

  /**
   * Returns the secret {@link RaftKeys} that encrypt the Raft log. The first call creates them.
   *
   * @throws DataDirectoryRefused if the key is missing although there is a log
   */
  public synchronized byte[] raftKey() {
    if (files.get(RAFT_WIPING).isPresent()) {
      runChange(Set.of(RAFT_WIPING), this::finishWipeOfRaft);
    }
    Path file = nodeDir().resolve(RAFT_KEY);
    Optional<byte[]> cached = keys.get(RAFT_KEY);
    if (cached.isPresent()) {
      return requireLength(file, cached.get());
    }
    try {
      if (!DamagedLogs.hasNoLog(raftDirectory())) {
        throw new DataDirectoryRefused(
            file + " is missing: the log in " + raftDirectory() + " cannot be read without it");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + raftDirectory(), e);
    }
    byte[] key = RaftKeys.withNewKey(new byte[0]);
    change(Map.of(RAFT_KEY, Optional.of(key)), keys.setting());
    return key;
  }

  private static byte[] requireLength(Path file, byte[] key) {
    if (key.length == 0 || key.length % RaftKeys.BYTES != 0) {
      throw new DataDirectoryRefused(
          file + " is damaged: " + key.length + " bytes, not " + RaftKeys.BYTES);
    }
    return key;
  }

  /**
   * Deletes everything of the membership: identity, credentials, keys, Raft log, and logs that were
   * set aside. The lock and the socket stay, and a file that says that the node has left. Once this
   * has begun, no start of the node finds the membership again.
   */
  public synchronized void wipe() {
    try {
      disk.create(directory.resolve(WIPING), new byte[0]);
      disk.sync(directory);
      finishWipe();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot delete the swarm state in " + directory + ": " + DataDirectoryCheck.reason(e), e);
    }
  }

  /** Finishes an interrupted wipe. Call it before storing, or the next start wipes that too. */
  private void resumeWipe() throws IOException {
    if (Files.exists(directory.resolve(WIPING))) {
      finishWipe();
    }
  }

  private void finishWipe() throws IOException {
    try {
      files.clear();
      disk.deleteContents(raftDirectory());
    } finally {
      keys.forgetKeys();
      changes.incrementAndGet();
    }
    damagedLogs.deleteAll();
    disk.delete(directory.resolve(WIPING));
    disk.sync(directory);
  }

  /**
   * Replaces the node's identity and credentials, and deletes its Raft log and log key. The change
   * is atomic: no start finds the new identity with the old log. A worker also deletes the damaged
   * logs that were set aside. If autolock is switched off here, their encrypted keys are discarded.
   */
  public synchronized void replaceAndDropLog(
      NodeIdentity next, NodeCredentials credentials, LockSetting setting) {
    Map<String, Optional<byte[]>> updates = credentialFiles(credentials);
    updates.put(NodeDirectory.IDENTITY, json(next));
    updates.put(RAFT_KEY, Optional.empty());
    updates.put(RAFT_WIPING, Optional.of(new byte[0]));
    change(updates, setting);
    try {
      finishWipeOfRaft();
    } catch (IOException e) {
      // The change is committed. On a full disk, raftKey() finishes the deletion later.
      if (!DiskSpace.isFull(e)) {
        throw new UncheckedIOException("cannot delete " + raftDirectory(), e);
      }
    }
  }

  private void finishWipeOfRaft() throws IOException {
    disk.deleteContents(raftDirectory());
    dropLogsOfWorker();
    files.change(Map.of(RAFT_WIPING, Optional.empty()));
  }

  /** A worker must not keep old logs: they hold the swarm's secrets and the CA's key. */
  private void dropLogsOfWorker() throws IOException {
    if (identity().filter(self -> self.role() == Role.WORKER).isPresent()) {
      damagedLogs.deleteAll();
    }
  }

  /**
   * Moves a damaged Raft log aside with its key. The next log gets a new key.
   *
   * @param now the timestamp for the directory's name
   * @return the new directory; empty if there was no log
   */
  public synchronized Optional<Path> setRaftAside(Instant now) {
    try {
      Optional<byte[]> key = keys.get(RAFT_KEY);
      boolean sealed = keys.isSealed();
      Optional<Path> movedTo =
          damagedLogs.moveAside(raftDirectory(), sealed ? Optional.empty() : key, now);
      if (movedTo.isPresent()) {
        change(
            Map.of(
                RAFT_KEY,
                Optional.empty(),
                DamagedLogs.nameOf(movedTo.get()),
                sealed ? key : Optional.empty()),
            keys.setting());
      }
      return movedTo;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot move " + raftDirectory() + " aside", e);
    }
  }

  private Map<String, Optional<byte[]>> credentialFiles(NodeCredentials credentials) {
    Map<String, Optional<byte[]>> updates = new LinkedHashMap<>();
    updates.put(NodeDirectory.CERTIFICATE, Optional.of(credentials.certificate().getBytes(UTF_8)));
    updates.put(NodeDirectory.KEY, Optional.of(credentials.key().getBytes(UTF_8)));
    updates.put(NodeDirectory.ROOT, Optional.of(credentials.root().getBytes(UTF_8)));
    return updates;
  }

  private Optional<byte[]> json(NodeIdentity identity) {
    return Optional.of(EngineJson.log().toJsonBytes(identity.withDiskIdentity(diskIdentity)));
  }

  private interface Change {
    void run() throws IOException;
  }

  private void change(Map<String, Optional<byte[]>> replaced) {
    runChange(replaced.keySet(), () -> files.change(replaced));
  }

  /** Changes files that include keys. The keys are encrypted if the setting enables autolock. */
  private void change(Map<String, Optional<byte[]>> replaced, LockSetting setting) {
    runChange(replaced.keySet(), () -> keys.change(replaced, setting, files::change));
  }

  private void runChange(Set<String> names, Change change) {
    try {
      change.run();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write " + names + " in " + nodeDir() + ": " + DataDirectoryCheck.reason(e), e);
    } finally {
      changes.incrementAndGet();
    }
  }

  private Path nodeDir() {
    return directory.resolve(NodeDirectory.NAME);
  }

  /** Drops the decrypted keys from memory and releases the directory's lock. */
  @Override
  public synchronized void close() {
    keys.forgetKeys();
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot release the lock on " + directory, e);
    }
  }

  @Override
  public String toString() {
    return "DataDirectory[" + directory + "]";
  }
}
