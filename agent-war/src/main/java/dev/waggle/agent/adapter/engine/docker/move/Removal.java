package dev.waggle.agent.adapter.engine.docker.move;

import static dev.waggle.agent.adapter.engine.docker.move.DataPlace.refuseIf;

import dev.waggle.agent.adapter.engine.host.HostPaths;
import dev.waggle.model.policy.Labels;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.data.MoveStep.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Deletes a volume or a bound path of this node. The manager decides between {@link #check} and
 * {@link #remove}, so whatever a move installs after its decision is noticed here.
 */
final class Removal {
  private final VolumeEngine engine;
  private final Stagings stagings;
  private long installs = -1;

  Removal(VolumeEngine engine, Stagings stagings) {
    this.engine = engine;
    this.stagings = stagings;
  }

  Result check(MoveStep step) throws IOException {
    installs = stagings.installs();
    requireRemovable(step);
    return Result.NONE;
  }

  Result remove(MoveStep step) throws IOException {
    Optional<Path> doomed = Optional.empty();
    synchronized (stagings) {
      refuseIf(installs != stagings.installs(), "a move has just brought data here: try again");
      Optional<DataPlace> place = requireRemovable(step);
      if (!step.data().isBind()) {
        // The containers of ended tasks keep the volume. The engine spares one that has started.
        engine.removeVolume(
            step.name(), engine.containersWith(step.name()).stream().map(DataUser::name).toList());
      }
      if (place.isPresent() && place.get().exists()) {
        doomed = Optional.of(takeAway(place.get()));
      }
      Optional<OldCopies> marks = engine.oldCopies();
      if (marks.isPresent()) {
        marks.get().unmark(step.data());
      }
    }
    if (doomed.isPresent()) {
      delete(doomed.get());
    }
    return Result.NONE;
  }

  /** Returns the directory or file to delete; none if the engine deletes all. */
  private Optional<DataPlace> requireRemovable(MoveStep step) throws IOException {
    if (!step.data().isBind()) {
      refuseIf(!Labels.isVolumeName(step.name()), "it is neither a volume nor a path");
      for (DataUser user : engine.containersWith(step.name())) {
        refuseIf(
            user.running() || user.task().isEmpty(),
            "the container " + user.name() + " uses it: remove that container first");
      }
    }
    if (step.path().isEmpty()) {
      return Optional.empty();
    }
    DataPlace place = new DataPlace(engine, step, stagings.dataDir());
    HostPaths files = HostPaths.ofThisProcess();
    String path = place.path().toString();
    refuseIf(
        Files.isSymbolicLink(Path.of(step.path().get())),
        "it is a link to " + path + ", which may be other data: check that, and delete it by hand");
    refuseIf(
        files.inspect(path).network(),
        "it is on a file server, where other machines may use it: delete it there");
    refuseIf(files.mountPoints().contains(path), "it is a mount point: unmount it first");
    place.requireUnused((_, _) -> true);
    return Optional.of(place);
  }

  /** After the rename no container can start on a half-deleted tree. It needs no free space. */
  private static Path takeAway(DataPlace place) throws IOException {
    Path aside = Path.of(place.path() + DataPlace.SET_ASIDE.format(Instant.now()));
    Files.move(place.path(), aside);
    try {
      place.requireUnused((_, _) -> true);
    } catch (RuntimeException startedMeanwhile) {
      Files.move(aside, place.path());
      throw startedMeanwhile;
    }
    return aside;
  }

  /** Goes on if the manager leaves, so that nothing stays under a name that nobody knows. */
  private static void delete(Path aside) throws IOException {
    try {
      new Tools().delete(aside);
    } catch (IOException e) {
      throw new IOException(
          "a part is left as %s (%s): mend that, and remove it by this name"
              .formatted(aside, e.getMessage()),
          e);
    }
  }
}
