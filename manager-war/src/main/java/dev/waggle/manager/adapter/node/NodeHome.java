package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.model.spec.Role;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.UnlockedCredentials;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Place;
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
public final class NodeHome implements AutoCloseable {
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
  private final HomeLock lock;
  private final Disk disk;
  private final Place place;
  private final NodeDirectory reader;
  private final FileSet files;
  private final LogsAside aside;
  private final SealedFiles keys;
  private final AtomicLong changes = new AtomicLong();
  private volatile Optional<GroupPrincipal> socketGroup = Optional.empty();
  private volatile Known known = new Known(-1, Optional.empty());

  /** The cached identity, valid while the change count is the same. Only this process writes. */
  private record Known(long changes, Optional<NodeIdentity> identity) {}

  private NodeHome(Path directory, HomeLock lock, Disk disk, Place place) {
    this.directory = directory;
    this.lock = lock;
    this.disk = disk;
    this.place = place;
    this.reader = new NodeDirectory(directory);
    this.files = new FileSet(directory.resolve(NodeDirectory.NAME), FILES, disk);
    this.aside = new LogsAside(directory, disk);
    this.keys = new SealedFiles(files, aside, new UnlockedCredentials(directory));
  }

  /**
   * Locks the directory, creating it if needed, and completes any interrupted change.
   *
   * @param moved confirms that the directory was moved, and is not a copy of a running node
   * @throws HomeRefused if the directory is in use, not writable, not Waggle's, written by a newer
   *     version, a copy, or its path is too long for the socket
   */
  public static NodeHome open(Path directory, boolean moved) {
    return open(directory, moved, new Disk(), Places.machineId());
  }

  static NodeHome open(Path directory, boolean moved, Disk disk, String machine) {
    Path absolute = directory.toAbsolutePath().normalize();
    HomeCheck.requireShortPath(absolute.resolve(SOCKET));
    try {
      Path home = HomeCheck.prepared(absolute);
      HomeLock lock = HomeLock.acquire(home);
      try {
        return opened(home, lock, moved, disk, machine);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new HomeRefused(
          "cannot use data directory " + absolute + ": " + HomeCheck.reason(e), e);
    }
  }

  private static NodeHome opened(Path home, HomeLock lock, boolean moved, Disk disk, String machine)
      throws IOException {
    boolean older = HomeCheck.requireKnownFormat(home, disk) < MembershipFile.FORMAT;
    NodeHome opened = new NodeHome(home, lock, disk, Places.of(home, machine));
    for (String name : MEMBERSHIP) {
      Disk.ensureDirectory(home.resolve(name));
    }
    WipeMarker.dropIfOutdated(home, disk);
    opened.resumeWipe();
    opened.files.open(older);
    opened.keys.forget();
    opened.keys.tidy();
    HomeCheck.ensureNewestFormat(home, disk);
    if (older && opened.files.isEmpty()) {
      // In format 1, no files means that the node has left. Record that only after raising the
      // format: else an older version could still join a swarm here, and later seem to have left.
      opened.files.begin(Map.of());
    }
    if (opened.files.get(RAFT_WIPING).isPresent()) {
      opened.finishWipeOfRaft();
    }
    opened.requireSamePlace(moved);
    opened.dropLogsOfWorker(); // an older version left them at a demotion
    return opened;
  }

  private void requireSamePlace(boolean moved) {
    Optional<NodeIdentity> identity = identity();
    if (identity.isEmpty() || identity.get().place().equals(place)) {
      return;
    }
    if (!moved && !Places.same(identity.get().place(), place)) {
      throw new HomeRefused(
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
   * @throws HomeRefused if this user cannot give files to that group
   */
  public void admit(GroupPrincipal group) {
    SocketGroup.letPass(group, directory);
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
  public Optional<String> lost() {
    return files
        .lost()
        .map(
            why ->
                "This node has lost its identity: "
                    + why
                    + ". Its containers keep running. Restore "
                    + node()
                    + " from a backup and restart the node, or leave the swarm with \"docker swarm"
                    + " leave --force\" and join it again.");
  }

  /** Returns the node's identity; empty outside a swarm, or if {@link #lost}. Reads no file. */
  public Optional<NodeIdentity> identity() {
    if (files.lost().isPresent()) {
      return Optional.empty();
    }
    long now = changes.get();
    Known last = known;
    if (last.changes() != now) {
      last = new Known(now, files.visible(NodeDirectory.IDENTITY).map(reader::decoded));
      known = last;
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
    boolean seals = next.key().isPresent() && !next.key().equals(keys.setting().key());
    Optional<byte[]> ofLog = keys.get(RAFT_KEY).map(old -> seals ? RaftKeys.extended(old) : old);
    if (next.key().isEmpty()) {
      changing(Set.of(RAFT_KEY), keys::releaseKeysAside);
    }
    change(Map.of(RAFT_KEY, ofLog), next);
    return seals && ofLog.isPresent();
  }

  /** Returns the join to resume; empty if none is in progress. */
  public synchronized Optional<PendingJoin> pendingJoin() {
    return files.get(PENDING_JOIN).map(json -> EngineJson.log().fromJson(json, PendingJoin.class));
  }

  public synchronized void save(PendingJoin join) {
    changing(Set.of(PENDING_JOIN), this::resumeWipe);
    change(Map.of(PENDING_JOIN, Optional.of(EngineJson.log().toJsonBytes(join))));
  }

  /** Saves the identity, with this directory as its location. */
  public synchronized void save(NodeIdentity identity) {
    change(Map.of(NodeDirectory.IDENTITY, json(identity)));
  }

  /** Makes the node a member atomically: saves identity and credentials, and ends the join. */
  public void install(NodeIdentity identity, NodeCredentials credentials) {
    install(identity, credentials, LockSetting.NONE);
  }

  /** Makes the node a member, with its keys stored under the autolock setting from the start. */
  public synchronized void install(
      NodeIdentity identity, NodeCredentials credentials, LockSetting setting) {
    Map<String, Optional<byte[]>> all = credentialFiles(credentials);
    all.put(NodeDirectory.IDENTITY, json(identity));
    all.put(PENDING_JOIN, Optional.empty());
    changing(all.keySet(), this::resumeWipe);
    changing(all.keySet(), () -> keys.change(all, setting, files::begin));
  }

  /** Replaces certificate, key, root and identity together. */
  public synchronized void replace(NodeIdentity identity, NodeCredentials credentials) {
    Map<String, Optional<byte[]>> all = credentialFiles(credentials);
    all.put(NodeDirectory.IDENTITY, json(identity));
    change(all, keys.setting());
  }

  /**
   * Returns the secret {@link RaftKeys} that encrypt the Raft log. The first call creates them.
   *
   * @throws HomeRefused if the key is missing although there is a log
   */
  public synchronized byte[] raftKey() {
    if (files.get(RAFT_WIPING).isPresent()) {
      changing(Set.of(RAFT_WIPING), this::finishWipeOfRaft);
    }
    Path file = node().resolve(RAFT_KEY);
    Optional<byte[]> known = keys.get(RAFT_KEY);
    if (known.isPresent()) {
      return requireLength(file, known.get());
    }
    try {
      if (!LogsAside.holdsNothing(raftDirectory())) {
        throw new HomeRefused(
            file + " is missing: the log in " + raftDirectory() + " cannot be read without it");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + raftDirectory(), e);
    }
    byte[] key = RaftKeys.extended(new byte[0]);
    change(Map.of(RAFT_KEY, Optional.of(key)), keys.setting());
    return key;
  }

  private static byte[] requireLength(Path file, byte[] key) {
    if (key.length == 0 || key.length % RaftKeys.BYTES != 0) {
      throw new HomeRefused(file + " is damaged: " + key.length + " bytes, not " + RaftKeys.BYTES);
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
          "cannot delete the swarm state in " + directory + ": " + HomeCheck.reason(e), e);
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
      disk.empty(raftDirectory());
    } finally {
      keys.forget();
      changes.incrementAndGet();
    }
    aside.deleteAll();
    disk.delete(directory.resolve(WIPING));
    disk.sync(directory);
  }

  /**
   * Replaces the node's identity and credentials, and deletes its Raft log and log key. The change
   * is atomic: no start finds the new identity with the old log.
   */
  public void replaceAndDropLog(NodeIdentity next, NodeCredentials credentials) {
    replaceAndDropLog(next, credentials, LockSetting.NONE);
  }

  /**
   * Like the other overload, with an autolock setting. A worker also deletes the damaged logs that
   * were set aside. If autolock is switched off here, their encrypted keys are discarded.
   */
  public synchronized void replaceAndDropLog(
      NodeIdentity next, NodeCredentials credentials, LockSetting setting) {
    Map<String, Optional<byte[]>> all = credentialFiles(credentials);
    all.put(NodeDirectory.IDENTITY, json(next));
    all.put(RAFT_KEY, Optional.empty());
    all.put(RAFT_WIPING, Optional.of(new byte[0]));
    change(all, setting);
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
    disk.empty(raftDirectory());
    dropLogsOfWorker();
    files.change(Map.of(RAFT_WIPING, Optional.empty()));
  }

  /** A worker must not keep old logs: they hold the swarm's secrets and the CA's key. */
  private void dropLogsOfWorker() throws IOException {
    if (identity().filter(self -> self.role() == Role.WORKER).isPresent()) {
      aside.deleteAll();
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
      Optional<Path> kept = aside.keep(raftDirectory(), key.filter(open -> !sealed), now);
      if (kept.isPresent()) {
        change(
            Map.of(
                RAFT_KEY,
                Optional.empty(),
                LogsAside.nameOf(kept.get()),
                key.filter(hidden -> sealed)),
            keys.setting());
      }
      return kept;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot move " + raftDirectory() + " aside", e);
    }
  }

  private Map<String, Optional<byte[]>> credentialFiles(NodeCredentials credentials) {
    Map<String, Optional<byte[]>> all = new LinkedHashMap<>();
    all.put(NodeDirectory.CERTIFICATE, Optional.of(credentials.certificate().getBytes(UTF_8)));
    all.put(NodeDirectory.KEY, Optional.of(credentials.key().getBytes(UTF_8)));
    all.put(NodeDirectory.ROOT, Optional.of(credentials.root().getBytes(UTF_8)));
    return all;
  }

  private Optional<byte[]> json(NodeIdentity identity) {
    return Optional.of(EngineJson.log().toJsonBytes(identity.withPlace(place)));
  }

  private interface Change {
    void make() throws IOException;
  }

  private void change(Map<String, Optional<byte[]>> replaced) {
    changing(replaced.keySet(), () -> files.change(replaced));
  }

  /** Changes files that include keys. The keys are encrypted if the setting enables autolock. */
  private void change(Map<String, Optional<byte[]>> replaced, LockSetting setting) {
    changing(replaced.keySet(), () -> keys.change(replaced, setting, files::change));
  }

  private void changing(Set<String> names, Change change) {
    try {
      change.make();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write " + names + " in " + node() + ": " + HomeCheck.reason(e), e);
    } finally {
      changes.incrementAndGet();
    }
  }

  private Path node() {
    return directory.resolve(NodeDirectory.NAME);
  }

  /** Drops the decrypted keys from memory and releases the directory's lock. */
  @Override
  public synchronized void close() {
    keys.forget();
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot release the lock on " + directory, e);
    }
  }

  @Override
  public String toString() {
    return "NodeHome[" + directory + "]";
  }
}
