package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.LocalData;
import dev.waggle.node.DiskSpace;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.data.MoveStep.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the steps of one call, as the source or the target of a move. Only cancel is thread-safe.
 */
public final class MoveSession implements AutoCloseable {
  /** The archives of the call. */
  public interface Archives {
    void send(InputStream archive) throws IOException;

    /** The next part; empty at the archive's end. */
    Optional<byte[]> receive() throws IOException;
  }

  private final Tools tools = new Tools();
  private final Map<String, Path> staged = new HashMap<>();
  private final Set<String> synced = new HashSet<>();
  private final List<Path> checked = new ArrayList<>();
  private final Map<Object, Long> bytesByDevice = new HashMap<>();
  private final VolumeEngine engine;
  private final Stagings stagings;
  private final Archives archives;
  private final Removal removal;

  public MoveSession(VolumeEngine engine, Stagings stagings, Archives archives) {
    this.engine = engine;
    this.stagings = stagings;
    this.archives = archives;
    this.removal = new Removal(engine, stagings);
  }

  /** A refusal is an {@code EngineFailure}. */
  public Result run(MoveStep step) throws IOException {
    return switch (step.kind()) {
      case CHECK_REMOVAL -> removal.check(step);
      case REMOVE -> removal.remove(step);
      default -> run(step, new DataPlace(engine, step, stagings.dataDir()));
    };
  }

  private Result run(MoveStep step, DataPlace place) throws IOException {
    return switch (step.kind()) {
      case MEASURE -> measure(step.data(), place);
      case CHECK ->
          step.source().isPresent() ? check(place, step.source().get()) : requireEmpty(place);
      case SEND -> send(place);
      case RECEIVE -> receive(step.name(), place);
      case DIGEST -> digest(step.name(), place);
      case INSTALL -> install(step, place, step.source().orElseThrow());
      case MARK -> {
        oldCopies().mark(step.data());
        yield Result.NONE;
      }
      case UNMARK -> {
        oldCopies().unmark(step.data());
        tools.sync(engine.dataRoot());
        yield Result.NONE;
      }
      case CHECK_REMOVAL, REMOVE -> throw new IllegalArgumentException(step.kind().name());
    };
  }

  private OldCopies oldCopies() {
    return new OldCopies(engine.dataRoot());
  }

  private Result measure(LocalData data, DataPlace place) throws IOException {
    if (oldCopies().markOf(data).isPresent() && place.exists()) {
      throw EngineFailure.fatal("it" + OldCopies.explain(data));
    }
    Tools.requireGnuTar();
    place.requireUnused((user, mount) -> mount.writable() && user.task().isEmpty());
    return place.exists() ? Result.of(place.describe(tools.diskUsage(place.path()))) : Result.NONE;
  }

  private Result check(DataPlace place, MoveStep.Source source) throws IOException {
    Tools.requireGnuTar();
    place.requireCanTake(source);
    place.requireUnused((user, _) -> user.task().isEmpty());
    for (Path other : checked) {
      DataPlace.refuseIf(
          LocalData.overlap(other.toString(), place.path().toString()),
          "it overlaps " + other + ", which moves too: mount both by their real paths");
    }
    checked.add(place.path());
    stagings.sweep();
    Path parent = place.stagingParent();
    DataPlace.refuseIf(!Files.isWritable(parent), parent + " is read-only: mount it writable");
    requireRoom(
        parent,
        bytesByDevice.merge(Files.getAttribute(parent, "unix:dev"), source.bytes(), Long::sum));
    return Result.ofSetAside(place.asideName());
  }

  private static Result requireEmpty(DataPlace place) throws IOException {
    DataPlace.refuseIf(
        place.asideName().isPresent(),
        "the source has no such data, so tasks would start on this node's copy: remove it with \"waggle volume rm --node\", or choose it by the pin's label");
    return Result.NONE;
  }

  private Result send(DataPlace place) throws IOException {
    place.requireUnused((_, mount) -> mount.writable());
    tools.pack(place.path(), archives::send);
    return Result.of(place.describe(0));
  }

  private Result receive(String name, DataPlace place) throws IOException {
    place.requireUnused((_, _) -> true);
    Path staging = stagings.create(place.stagingParent(), place.path());
    staged.put(name, staging);
    DataPlace.refuseIf(
        engine.lacks(staging),
        "the engine sees other files than this node: run both outside a container or sandbox");
    tools.unpack(
        staging,
        tar -> {
          for (var part = archives.receive(); part.isPresent(); part = archives.receive()) {
            requireRoom(staging, part.get().length);
            tar.write(part.get());
          }
        });
    return Result.NONE;
  }

  private Result digest(String name, DataPlace place) throws IOException {
    Path staging = staged.get(name);
    if (staging == null) {
      String digest = tools.digest(place.path());
      place.requireUnused((_, mount) -> mount.writable());
      return Result.ofDigest(digest);
    }
    String digest = tools.syncAndDigest(staging.resolve(Tools.TOP));
    synced.add(name);
    return Result.ofDigest(digest);
  }

  private Result install(MoveStep step, DataPlace place, MoveStep.Source source)
      throws IOException {
    DataPlace.refuseIf(!synced.contains(step.name()), "the copy was not compared");
    place.requireCanTake(source);
    place.requireUnused((_, _) -> true);
    Optional<String> aside =
        stagings.install(Objects.requireNonNull(staged.get(step.name())), place, source);
    oldCopies().unmark(step.data());
    engine.noteData();
    // The pin moves next, so the renames must outlast a power cut.
    tools.sync(place.path());
    tools.sync(engine.dataRoot());
    return Result.ofSetAside(aside);
  }

  /** Keeps a reserve, because the disk may hold a manager's log and other services' data. */
  private static void requireRoom(Path directory, long bytes) {
    long reserve = DiskSpace.lowMark(directory.toFile().getTotalSpace());
    long free = DiskSpace.free(directory).orElse(Long.MAX_VALUE);
    if (free - reserve < bytes) {
      throw EngineFailure.fatal(
          "not enough disk space in %s for another %s: %s are free, and %s must stay free. Make room, or choose another node"
              .formatted(directory, Words.bytes(bytes), Words.bytes(free), Words.bytes(reserve)));
    }
  }

  /** Makes the running step fail. */
  public void cancel() {
    tools.cancel();
  }

  @Override
  public void close() {
    stagings.discard(staged.values());
  }
}
