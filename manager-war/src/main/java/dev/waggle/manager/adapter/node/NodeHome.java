package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.dispatch.LockSetting;
import dev.waggle.dispatch.NodeCredentials;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Place;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.model.spec.Role;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.UnlockedCredentials;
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
 * The data directory of a node, held by this process alone, and what the node remembers of its
 * membership in it. Every change is on the disk when its method returns, and is there wholly or not
 * at all if the process dies in the middle. Files are of mode 0600, directories 0700. Thread-safe.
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

  /** What was read after so many changes; only this process writes. */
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
   * Takes the directory, which is made if it is not there, and ends what a killed process had
   * begun.
   *
   * @param moved the directory is known to be in a new place, and that is no copy of a living node
   * @throws HomeRefused if it cannot be this node's: in use, not writable, somebody else's, written
   *     by a newer version, a copy, or so long a path that its socket could not be bound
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
      // What a leave of form 1 has left. Not before: an older version could still join a swarm
      // here, and the next upgrade's agent would read that the node has left.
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

  /** Who may use the socket besides its owner. */
  public Optional<GroupPrincipal> socketGroup() {
    return socketGroup;
  }

  /** For the Raft log and its snapshots; there, and emptied by {@link #wipe}. */
  public Path raftDirectory() {
    return directory.resolve(RAFT);
  }

  /**
   * Why it is not known who this node is, in one line that says what helps; empty if it is known.
   * Nothing can be kept then before {@link #wipe}.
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

  /** Who this node is; empty if it is in no swarm, or {@link #lost}. Reads no file. */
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

  /**
   * The certificate with its key and root; empty before the first one is installed, and while
   * locked.
   */
  public Optional<NodeCredentials> credentials() {
    return reader.credentials().or(this::credentialsAfterChange);
  }

  /** They may just be on their way between file and memory. */
  private synchronized Optional<NodeCredentials> credentialsAfterChange() {
    return reader.credentials();
  }

  /**
   * Whether the keys wait for the unlock key. Till then whatever reads the log's key or changes any
   * key throws {@link IllegalStateException}.
   */
  public boolean isLocked() {
    return keys.isLocked();
  }

  /** Opens the keys for this process, if that is the unlock key; says whether it is. */
  public synchronized boolean unlock(byte[] key) {
    return keys.unlock(key);
  }

  /** Whether the swarm is new, and nobody is known to have its only unlock key. */
  public synchronized boolean hasOnlyUnfetchedKey() {
    return keys.hasOnlyUnfetchedKey();
  }

  /** How the keys are kept. */
  public synchronized LockSetting lockSetting() {
    return keys.setting();
  }

  /**
   * Keeps the keys as the setting says. With each new unlock key the log gets one more: the blocks
   * of a deleted file stay on the disk.
   *
   * @return whether the log has got one more
   */
  public synchronized boolean keep(LockSetting next) {
    boolean seals = next.key().isPresent() && !next.key().equals(keys.setting().key());
    Optional<byte[]> ofLog = keys.get(RAFT_KEY).map(old -> seals ? RaftKeys.extended(old) : old);
    if (next.key().isEmpty()) {
      changing(Set.of(RAFT_KEY), keys::releaseKeysAside);
    }
    change(Map.of(RAFT_KEY, ofLog), next);
    return seals && ofLog.isPresent();
  }

  /** The join to go on with; empty if none is under way. */
  public synchronized Optional<PendingJoin> pendingJoin() {
    return files.get(PENDING_JOIN).map(json -> EngineJson.log().fromJson(json, PendingJoin.class));
  }

  public synchronized void save(PendingJoin join) {
    changing(Set.of(PENDING_JOIN), this::resumeWipe);
    change(Map.of(PENDING_JOIN, Optional.of(EngineJson.log().toJsonBytes(join))));
  }

  /** Keeps the identity; the place in it is always this one. */
  public synchronized void save(NodeIdentity identity) {
    change(Map.of(NodeDirectory.IDENTITY, json(identity)));
  }

  /** Makes the node a member, all at once: identity, credentials, and no pending join any more. */
  public void install(NodeIdentity identity, NodeCredentials credentials) {
    install(identity, credentials, LockSetting.NONE);
  }

  /** The same, with keys that are kept as the setting says from the first moment. */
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
   * The {@link RaftKeys} that this member encrypts its log with; made at the first call. A secret.
   *
   * @throws HomeRefused if it is gone although there is a log, which nothing else can read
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

  /** Before anything new is stored, or the next start would delete that too. */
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
   * Makes the node another member of its swarm, all at once: identity and credentials are these,
   * and the Raft log of its former self is deleted with its key. No start of the node finds the one
   * without the other.
   */
  public void become(NodeIdentity next, NodeCredentials credentials) {
    become(next, credentials, LockSetting.NONE);
  }

  /**
   * The same, with keys that are kept as the setting says. A worker keeps no log that was set
   * aside. Their sealed keys are never opened by this: without autolock they are gone.
   */
  public synchronized void become(
      NodeIdentity next, NodeCredentials credentials, LockSetting setting) {
    Map<String, Optional<byte[]>> all = credentialFiles(credentials);
    all.put(NodeDirectory.IDENTITY, json(next));
    all.put(RAFT_KEY, Optional.empty());
    all.put(RAFT_WIPING, Optional.of(new byte[0]));
    change(all, setting);
    try {
      finishWipeOfRaft();
    } catch (IOException e) {
      // The change is stored, so it counts. The rest is done before the next log gets its key.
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

  /** A log that was set aside holds all secrets of its day, and the CA's key. */
  private void dropLogsOfWorker() throws IOException {
    if (identity().filter(self -> self.role() == Role.WORKER).isPresent()) {
      aside.deleteAll();
    }
  }

  /**
   * Takes a Raft log that cannot be trusted out of the way, with its key; the next log is a new one
   * with a new key.
   *
   * @param now what its new name tells
   * @return where it is kept; empty if there was no log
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

  /** For whatever has a key in it. */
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

  /** Lets the next process in. */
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
