package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import java.util.Optional;

/** An optimistic lock: checks that an object is unchanged since the client read it. */
public final class OptimisticLock {
  private OptimisticLock() {}

  /**
   * Returns a conflict if the object has changed since the version, if one is given.
   *
   * @param subject its kind and name, such as {@code service web}
   */
  public static Optional<Rejection> since(
      Draft draft, StoredObject object, String subject, Optional<Long> version) {
    return version
        .filter(read -> !draft.isCurrent(object, read) && !onlyProgressed(draft, object, read))
        .map(read -> changed(subject, read));
  }

  public static Rejection changed(String subject, long version) {
    return Rejection.conflict(
        subject + " has changed since version " + version + ": check it, then try again");
  }

  /**
   * Ignores versions that only record a rolling update's progress, since users roll back just then.
   * All versions since the start of the update have the same spec.
   */
  private static boolean onlyProgressed(Draft draft, StoredObject object, long read) {
    return object instanceof Service service
        && !draft.hasChanged(service)
        && read <= service.version().index()
        && service.bookkeeping().updateRun().filter(run -> run.number() < read).isPresent();
  }
}
