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
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles this node's image files with the state, on its own thread: deletes what is not listed,
 * fetches what is missing, and tells the leader which images it holds.
 */
final class CopyKeeper implements AutoCloseable {
  private static final Logger LOG = System.getLogger(CopyKeeper.class.getName());
  private static final String SWEEP = "deleting unused image files";
  private static final long FIRST_RETRY_MILLIS = 250;
  private static final long MAX_RETRY_MILLIS = 8_000;
  private static final long IDLE_MILLIS = 30_000;

  private final BlobStore store;
  private final CurrentManager manager;
  private final ImagePeers peers;
  private final Supplier<Optional<NodeIdentity>> identity;
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
  private final Thread thread = Threads.daemon("waggle-image-copies", this::run);
  private final AtomicLong received = new AtomicLong();
  private final Map<String, Long> copied = new ConcurrentHashMap<>();
  private final Map<String, String> errors = new ConcurrentHashMap<>();
  private volatile @Nullable Object seenImages;
  private volatile boolean hasLeft;

  CopyKeeper(
      BlobStore store,
      CurrentManager manager,
      ImagePeers peers,
      Supplier<Optional<NodeIdentity>> identity) {
    this.store = store;
    this.manager = manager;
    this.peers = peers;
    this.identity = identity;
  }

  void start() {
    manager.onStateChanged(this::stateChanged);
    thread.start();
  }

  private void stateChanged() {
    Object images = manager.localState().map(ClusterState::images).orElse(null);
    // Being in no swarm is not enough to delete: the files may be there for a restore.
    if (images == null
        && identity.get().filter(self -> self.stage() == NodeIdentity.Stage.LEAVING).isPresent()) {
      hasLeft = true;
    }
    if (images == null || images != seenImages) {
      seenImages = images;
      wake();
    }
  }

  void wake() {
    wakeUps.offer(true);
  }

  Images.CopyStatus status(String name) {
    return new Images.CopyStatus(
        copied.getOrDefault(name, 0L), received.get(), errors.getOrDefault(name, ""));
  }

  private void run() {
    long pause = FIRST_RETRY_MILLIS;
    try {
      while (true) {
        attempt(SWEEP, this::sweep);
        reconcile();
        // The pause grows slowly, because catching up and a new role come without a wake-up.
        pause =
            wakeUps.poll(pause, TimeUnit.MILLISECONDS) != null
                ? FIRST_RETRY_MILLIS
                : Math.min(2 * pause, errors.isEmpty() ? IDLE_MILLIS : MAX_RETRY_MILLIS);
      }
    } catch (InterruptedException e) {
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
    store.sweep(
        () -> {
          if (hasLeft || identity.get().filter(self -> self.role() == Role.WORKER).isPresent()) {
            hasLeft = false;
            if (!manager.isManager()) {
              return Optional.of(Set.of());
            }
          }
          return manager.caughtUpState().flatMap(ImageCopies::digestsToKeep);
        });
  }

  private void reconcile() {
    Optional<ClusterState> state = manager.caughtUpState();
    Set<String> tried = new HashSet<>(Set.of(SWEEP));
    Optional<NodeId> id = identity.get().map(NodeIdentity::nodeId);
    if (state.isPresent() && id.isPresent()) {
      NodeId self = id.get();
      for (StoredImage image : state.get().images().stream().toList()) {
        if (image.holders().contains(self)
            && !image.content().blobs().stream().allMatch(store::has)) {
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
    return manager
        .caughtUpState()
        .filter(any -> !thread.isInterrupted())
        .flatMap(
            state ->
                ImageCopies.toFetch(state, self).stream()
                    .filter(image -> !tried.contains(image.key()))
                    .findFirst());
  }

  private void copy(StoredImage image, NodeId self) throws IOException {
    List<Node> holders = new ArrayList<>(ImageCopies.holders(manager.stale(), image));
    holders.sort(Comparator.comparing(holder -> !manager.isReachable(holder.id())));
    String why = "no manager has a copy: add the image again, or copy its files back";
    for (List<Blob> missing; !(missing = store.missing(image.content())).isEmpty(); ) {
      if (holders.isEmpty()) {
        throw new IOException(why);
      }
      Node holder = holders.remove(0);
      try {
        fetch(image, missing, holder);
      } catch (IOException e) {
        why = "cannot copy from " + holder.displayName() + ": " + e.getMessage();
      }
    }
    store.sync();
    peers.submit(new ImageChange.SetHolder(image.key(), self, true));
  }

  private void fetch(StoredImage image, List<Blob> missing, Node holder) throws IOException {
    copied.put(image.key(), image.content().size() - missing.stream().mapToLong(Blob::size).sum());
    LongConsumer count = bytes -> copied.merge(image.key(), bytes, Long::sum);
    try (Socket socket = peers.connect(holder)) {
      for (Blob blob : missing) {
        store.fetch(
            blob,
            offset -> {
              count.accept(offset);
              return new BodyInput(
                  ImagePeers.get(socket, image, blob, offset), count.andThen(received::addAndGet));
            });
      }
    }
  }

  @Override
  public void close() {
    Threads.end(Duration.ofSeconds(2), thread);
  }
}
