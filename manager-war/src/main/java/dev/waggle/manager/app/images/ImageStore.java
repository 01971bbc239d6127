package dev.waggle.manager.app.images;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.images.Images;
import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.adapter.images.LayerFiles;
import dev.waggle.manager.adapter.images.UploadedFiles;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.rest.RejectionMapper;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.commands.image.ImageChange;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.commands.stackkey.OwnImages;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.schedule.PlatformFilter;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.image.UploadTerms;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;

/** This node's stored images: adds them, and opens their files for the gate. Thread-safe. */
public final class ImageStore implements Images, AutoCloseable {
  private static final long CHECK_MILLIS = 10;
  private static final long SWEEP_MILLIS = 60_000;

  private final DataDirectory dataDirectory;
  private final CurrentManager manager;
  private final UnaryOperator<String> qualifyActor;
  private final BlobStore store;
  private final Optional<EngineSource> engine;
  private final ImagePeers peers;
  private final CopyReconciler reconciler;
  private final KeptFiles kept = new KeptFiles();

  public ImageStore(
      DataDirectory dataDirectory,
      Optional<Path> engine,
      CurrentManager manager,
      PeerHttp http,
      UnaryOperator<String> qualifyActor) {
    this.dataDirectory = dataDirectory;
    this.manager = manager;
    this.qualifyActor = qualifyActor;
    this.store = new BlobStore(dataDirectory.directory().resolve("images"));
    this.engine = engine.map(socket -> new EngineSource(socket, store));
    this.peers = new ImagePeers(manager, http);
    this.reconciler = new CopyReconciler(store, kept, manager, peers, dataDirectory::identity);
  }

  public ImageFiles files() {
    return new LayerFiles(store);
  }

  public void start() {
    reconciler.start();
  }

  @Override
  public ImageAdded add(String source, String repository, String actor, Progress progress)
      throws InterruptedException {
    String name = repository(source, repository);
    Reader fromEngine =
        state ->
            engine
                .orElseThrow(() ->
                    new Refusal(
                        501,
                        "this manager has no Docker Engine to read "
                            + source
                            + " from: use a manager that has one"))
                .read(source, state, progress);
    return withRoom(source, name, () -> addOnce(name, fromEngine, actor, progress));
  }

  @Override
  public UploadTerms terms(Optional<String> stack, boolean withLayers) {
    try {
      ClusterState state = manager.stale();
      Node node =
          state
              .nodes()
              .get(self())
              .orElseThrow(() -> new Refusal(503, LocalSwarm.MANAGER_NOT_READY));
      List<Blob> layers = withLayers ? layersOf(stack, state) : List.of();
      return new UploadTerms(
          PlatformFilter.imagePlatform(node),
          stack,
          layers.stream().filter(store::isReadable).map(Blob::digest).toList());
    } catch (RejectedException e) {
      throw refusal(e);
    }
  }

  /** A key that could name another stack's layer could read it, by running it. */
  private static List<Blob> layersOf(Optional<String> stack, ClusterState state) {
    return state.images().stream()
        .filter(image -> stack.isEmpty() || OwnImages.has(state, stack.get(), image.key()))
        .flatMap(image -> image.content().layers().stream())
        .distinct()
        .toList();
  }

  @Override
  public ImageAdded upload(Upload upload, InputStream body, Progress progress)
      throws InterruptedException {
    String name = upload.stack().map(StoredImageName::namespace).orElse("") + upload.repository();
    AtomicBoolean isRead = new AtomicBoolean();
    return withRoom(
        "the upload",
        name,
        () -> {
          try (UploadedFiles files = new UploadedFiles(store, upload.size())) {
            if (isRead.getAndSet(true)) {
              throw new IOException("the disk filled up meanwhile, and has room now: try again");
            }
            files.receive(body);
            Reader sent = state -> files.keep(upload.config(), layersOf(upload.stack(), state));
            return addOnce(name, sent, upload.actor(), progress);
          }
        });
  }

  private interface Attempt {
    ImageAdded run() throws IOException, InterruptedException;
  }

  /** Brings an image's files into the store, under its lock. */
  private interface Reader {
    ImageContent read(ClusterState state) throws IOException;
  }

  /** Tries a second time if space was short, and unused images could be removed. */
  private ImageAdded withRoom(String source, String repository, Attempt attempt)
      throws InterruptedException {
    try {
      ClusterState before = manager.stale();
      requireAllowed(repository);
      try {
        return attempt.run();
      } catch (BlobStore.NoRoomException e) {
        if (!madeRoom(before, self())) {
          throw e;
        }
        return attempt.run();
      }
    } catch (RejectedException e) {
      throw refusal(e);
    } catch (IOException e) {
      throw new Refusal(500, "cannot store " + source + ": " + e.getMessage());
    }
  }

  private void requireAllowed(String repository) {
    Optional<Rejection> refusal = ImageCommands.refusal(repository);
    if (refusal.isPresent()) {
      throw new RejectedException(refusal.get());
    }
  }

  private static Refusal refusal(RejectedException e) {
    return new Refusal(RejectionMapper.status(e.rejection()), e.rejection().reason());
  }

  private NodeId self() {
    return dataDirectory
        .identity()
        .orElseThrow(() -> new Refusal(503, LocalSwarm.IN_NO_SWARM))
        .nodeId();
  }

  /** Removes the images that nothing needs. Returns whether any has gone since that state. */
  private boolean madeRoom(ClusterState before, NodeId self)
      throws IOException, InterruptedException {
    long index;
    try {
      index = reconciler.makeRoom(self);
    } catch (RejectedException _) {
      return false;
    }
    for (long end = nowMillis() + SWEEP_MILLIS; nowMillis() < end; Thread.sleep(CHECK_MILLIS)) {
      ClusterState state = manager.stale();
      if (state.appliedIndex() >= index) {
        boolean anyGone =
            before.images().stream().anyMatch(old -> !state.images().contains(old.key()));
        if (!anyGone || reconciler.sweepNow()) {
          return anyGone;
        }
      }
    }
    return false;
  }

  private ImageAdded addOnce(String name, Reader reader, String actor, Progress progress)
      throws IOException, InterruptedException {
    Lock lock = store.addLock();
    lock.lockInterruptibly();
    try {
      ImageContent content = reader.read(manager.stale());
      store.sync();
      return publish(
          new ImageChange.Add(name, content, self(), qualifyActor.apply(actor)), progress);
    } finally {
      lock.unlock();
      reconciler.wake();
    }
  }

  @Override
  public OptionalLong freeBytes() {
    OptionalLong free =
        manager.localState().isPresent()
            ? DiskSpace.free(dataDirectory.directory())
            : OptionalLong.empty();
    if (free.orElse(Long.MAX_VALUE) < DiskSpace.IMAGE_RESERVE_BYTES) {
      reconciler.askForRoom(); // a build is filling the disk, and would soon be ended
    }
    return free;
  }

  /** Checks the source. The default is its repository without the registry. */
  private static String repository(String source, String given) {
    boolean isId = ImageReference.isFullId(source);
    if (!isId && !ImageReference.isWellFormed(source)) {
      throw new Refusal(
          400, "invalid reference format: the source must be an image's name, such as app:1");
    }
    if (!given.isEmpty()) {
      return given;
    }
    Optional<String> name = ImageReference.repository(source);
    if (isId || name.isEmpty()) {
      throw new Refusal(400, "an image id has no name: tag the image first");
    }
    return name.get().replaceFirst("^docker\\.io/library/|^[^/]*/", "");
  }

  private ImageAdded publish(ImageChange.Add add, Progress progress) throws InterruptedException {
    String name = StoredImageName.of(add.repository(), add.content().config().digest()).toString();
    MajorityWait wait = new MajorityWait(peers::copyStatus, progress, nowMillis());
    kept.submitted(add.content(), nowMillis());
    long index = commit(add, wait, progress);
    while (true) {
      ClusterState state = manager.stale();
      if (state.appliedIndex() >= index) {
        kept.applied(add.content());
        StoredImage image =
            state
                .images()
                .get(name)
                .orElseThrow(() -> new Refusal(409, name + " was removed meanwhile: add it again"));
        if (wait.isOver(state, image, nowMillis())) {
          return new ImageAdded(name, image.content().size());
        }
      } else if (wait.isStalled(nowMillis())) {
        throw new Refusal(503, "this manager is a minute behind the leader: use another manager");
      }
      Thread.sleep(CHECK_MILLIS);
    }
  }

  /** Outlasts a slow election, because reading the image may have taken minutes. */
  private long commit(ImageChange.Add add, MajorityWait wait, Progress progress)
      throws InterruptedException {
    while (true) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      try {
        return peers.submit(add);
      } catch (RejectedException e) {
        if (!LeaderErrors.contains(e.rejection())) {
          throw e;
        }
        if (wait.isStalled(nowMillis())) {
          throw new Refusal(503, (e.rejection().reason() + " " + manager.whyNoLeader()).strip());
        }
        progress.report("swarm", "Waiting for a leader", 0, 0);
      }
    }
  }

  static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public Optional<Blob> readable(NodeId node, String hash, String part) {
    return manager.localState().flatMap(state -> ImageAccess.readable(state, node, hash, part));
  }

  @Override
  public InputStream open(Blob blob, long offset) throws IOException {
    if (!store.has(blob)) {
      throw new NoSuchFileException(blob.digest());
    }
    return store.open(blob, offset);
  }

  @Override
  public boolean isLost(Blob manifest) {
    return manager
        .caughtUpState()
        .filter(state -> {
          List<StoredImage> names =
              state.images().stream()
                  .filter(image -> image.content().manifest().equals(manifest))
                  .toList();
          // Files that were just copied back are served before they count.
          return !names.isEmpty()
              && names.stream().allMatch(image -> ImageCopies.isLost(state, image.key()))
              && !names.getFirst().content().blobs().stream().allMatch(store::isReadable);
        })
        .isPresent();
  }

  @Override
  public void check(Blob blob) {
    // Only a holder: two managers that ask each other for a lost file would never pause.
    if (manager.localState().stream()
        .flatMap(state -> state.images().stream())
        .filter(image -> image.content().blobs().contains(blob))
        .anyMatch(image ->
            dataDirectory
                .identity()
                .filter(self -> image.holders().contains(self.nodeId()))
                .isPresent())) {
      reconciler.wake();
    }
  }

  @Override
  public CopyStatus copyStatus(String name) {
    return reconciler.status(name);
  }

  @Override
  public void close() {
    reconciler.close();
  }
}
