package dev.waggle.manager.app.images;

import dev.waggle.manager.adapter.gate.images.Images;
import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.commands.image.ImageChange;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.spec.Role;
import dev.waggle.node.Threads;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles this node's image files with the state, on its own thread: deletes what is not listed,
 * fetches what is missing, and tells the leader which images it holds.
 */
final class CopyReconciler implements AutoCloseable {
  private static final Logger LOG = System.getLogger(CopyReconciler.class.getName());
  private static final String SWEEP = "deleting unused image files";
  private static final String ROOM = "removing unused images to make room";
  private static final long FIRST_RETRY_MILLIS = 250;
  private static final long MAX_RETRY_MILLIS = 8_000;
  private static final long IDLE_MILLIS = 30_000;

  private final BlobStore store;
  private final KeptFiles kept;
  private final CurrentManager manager;
  private final ImagePeers peers;
  private final Supplier<Optional<NodeIdentity>> identity;
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
  private final Thread thread = Threads.daemon("waggle-image-copies", this::run);

  private final Map<String, Long> copied = new ConcurrentHashMap<>();
  private final Map<String, String> errors = new ConcurrentHashMap<>();
  private final AtomicBoolean lacksRoom = new AtomicBoolean();
  private volatile @Nullable ClusterState lastState;

  CopyReconciler(
      BlobStore store,
      KeptFiles kept,
      CurrentManager manager,
      ImagePeers peers,
      Supplier<Optional<NodeIdentity>> identity) {
    this.store = store;
    this.kept = kept;
    this.manager = manager;
    this.peers = peers;
    this.identity = identity;
  }

  void start() {
    manager.onStateChanged(this::stateChanged);
    thread.start();
  }

  private void stateChanged() {
    ClusterState before = lastState;
    ClusterState state = manager.localState().orElse(null);
    if (state != null) {
      lastState = state;
    }
    Object images = state == null ? null : state.images();
    if (before == null || images != before.images()) {
      wake();
    }
  }

  void wake() {
    wakeUps.offer(true);
  }

  /** Makes room soon, on the reconciler's thread. */
  void askForRoom() {
    lacksRoom.set(true);
    wake();
  }

  /** Has the leader remove the images that nothing needs. Returns a log index without them. */
  long makeRoom(NodeId self) {
    ClusterState state = manager.stale();
    return state.images().stream().anyMatch(image -> image.expiresMillis().isPresent())
        ? peers.submit(new ImageChange.MakeRoom(self))
        : state.appliedIndex();
  }

  /** Deletes the unlisted files. Returns false while this manager lags, or an add runs. */
  boolean sweepNow() throws IOException {
    return manager.caughtUpState().isPresent() && store.sweep(this::filesToKeep);
  }

  private Optional<Set<String>> filesToKeep() {
    return manager.caughtUpState().flatMap(state -> kept.onManager(state, ImageStore.nowMillis()));
  }

  Images.CopyStatus status(String name) {
    return new Images.CopyStatus(
        copied.getOrDefault(name, 0L), store.hashedBytes(), errors.getOrDefault(name, ""));
  }

  private void run() {
    long pause = FIRST_RETRY_MILLIS;
    try {
      while (true) {
        if (lacksRoom.getAndSet(false)) {
          attempt(ROOM, () -> identity.get().map(NodeIdentity::nodeId).ifPresent(this::makeRoom));
        }
        attempt(SWEEP, this::sweep);
        reconcile();
        // The pause grows slowly, because catching up and a new role come without a wake-up.
        pause =
            wakeUps.poll(pause, TimeUnit.MILLISECONDS) != null
                ? FIRST_RETRY_MILLIS
                : Math.min(2 * pause, errors.isEmpty() ? IDLE_MILLIS : MAX_RETRY_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Logs only the first of a run of failures. */
  private void attempt(String subject, Work work) {
    try {
      work.run();
      errors.remove(subject);
    } catch (IOException | RuntimeException | Error e) {
      String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
      if (errors.put(subject, why) == null && !thread.isInterrupted()) {
        LOG.log(Level.WARNING, subject + ": " + why + "; retrying");
      }
    }
  }

  private void sweep() throws IOException {
    store.sweep(this::filesToKeep);
    ClusterState last = lastState;
    Optional<NodeIdentity> self = identity.get();
    if (last != null
        && !manager.isManager()
        && self.stream().allMatch(node -> node.role() == Role.WORKER)) {
      Optional<Set<String>> keep = self.flatMap(node -> KeptFiles.onWorker(last, node.nodeId()));
      if (store.sweep(() -> keep)) {
        lastState = null;
        if (last.images().size() > 0 && keep.filter(Set::isEmpty).isEmpty()) {
          LOG.log(
              Level.WARNING,
              "\"images\" in the data directory may have last copies: copy it to a manager, or delete it");
        }
      }
    }
  }

  private void reconcile() {
    Optional<ClusterState> state = manager.caughtUpState();
    Set<String> tried = new HashSet<>(Set.of(SWEEP, ROOM));
    Optional<NodeId> id = identity.get().map(NodeIdentity::nodeId);
    if (state.isPresent() && id.isPresent()) {
      NodeId self = id.get();
      for (StoredImage image : state.get().images().stream().toList()) {
        if (image.holders().contains(self)
            && !image.content().blobs().stream().allMatch(store::isReadable)) {
          tried.add(image.key());
          attempt(
              image.key(), () -> peers.submit(new ImageChange.SetHolder(image.key(), self, false)));
        }
      }
      // Chooses again after each image: an add may be waiting for a newer one.
      for (Optional<StoredImage> next; (next = next(self, tried)).isPresent(); ) {
        StoredImage image = next.get();
        tried.add(image.key());
        attempt(image.key(), () -> copy(image, self));
      }
    }
    errors.keySet().retainAll(tried);
    copied.keySet().retainAll(tried);
  }

  private Optional<StoredImage> next(NodeId self, Set<String> tried) {
    ClusterState state = manager.caughtUpState().orElse(null);
    if (state == null || thread.isInterrupted()) {
      return Optional.empty();
    }
    return ImageCopies.toFetch(state, self).stream()
        .filter(image -> !tried.contains(image.key()))
        .findFirst();
  }

  private void copy(StoredImage image, NodeId self) throws IOException {
    ClusterState state = manager.stale();
    List<Node> sources = new ArrayList<>(ImageCopies.holders(state, image));
    if (store.has(image.content().manifest())) {
      sources.addAll(ImageCopies.lacking(state, image)); // partial copies may add up
    }
    sources.removeIf(source -> source.id().equals(self));
    sources.sort(Comparator.comparing(source -> !manager.isReachable(source.id())));
    List<Blob> missing = store.missing(image.content());
    copied.put(image.key(), image.content().size() - missing.stream().mapToLong(Blob::size).sum());
    for (Blob blob : missing) {
      fetch(image, blob, sources, self);
    }
    store.sync();
    peers.submit(new ImageChange.SetHolder(image.key(), self, true));
  }

  /** Asks each source once, and moves those that fail to the end of the list. */
  private void fetch(StoredImage image, Blob blob, List<Node> sources, NodeId self)
      throws IOException {
    StringJoiner why =
        new StringJoiner("; ")
            .setEmptyValue("no manager has a copy: add the image again, or copy its files back");
    long before = copied.getOrDefault(image.key(), 0L);
    for (int left = sources.size(); left > 0; left--) {
      CopyPace pace =
          new CopyPace(
              sources.subList(1, left).stream().anyMatch(other -> canSend(other.id(), image)),
              () -> newerImageWaits(image, self));
      LongConsumer count =
          bytes -> {
            copied.merge(image.key(), bytes, Long::sum);
            pace.onBytes(bytes, ImageStore.nowMillis());
          };
      try (Socket socket = peers.connect(sources.getFirst())) {
        store.fetch(
            blob,
            offset -> {
              copied.put(image.key(), before + offset);
              return new BodyInput(ImagePeers.get(socket, image, blob, offset), count);
            });
        return;
      } catch (IOException | UncheckedIOException e) {
        if (e instanceof BlobStore.NoRoomException) {
          lacksRoom.set(true); // a wake-up would retry without a pause
        }
        why.add("cannot copy from " + sources.getFirst().displayName() + ": " + e.getMessage());
        Collections.rotate(sources, -1);
      }
    }
    throw new IOException(why.toString());
  }

  private boolean newerImageWaits(StoredImage image, NodeId self) {
    return ImageCopies.toFetch(manager.stale(), self).stream()
        .filter(other -> other.createdAt().isAfter(image.createdAt()))
        .anyMatch(newer -> newer.holders().stream().anyMatch(manager::isReachable));
  }

  private boolean canSend(NodeId node, StoredImage image) {
    return image.holders().contains(node) && manager.isReachable(node);
  }

  @Override
  public void close() {
    Threads.end(Duration.ofSeconds(2), thread);
  }
}
