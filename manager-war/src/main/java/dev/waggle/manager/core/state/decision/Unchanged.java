package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import java.util.Optional;

/** The check that an object is what a client saw, so that nobody's change is overwritten. */
public final class Unchanged {
  private Unchanged() {}

  /**
   * Why the object must not be changed by one who saw this version; empty if none is named.
   *
   * @param what its kind and name, such as {@code service web}
   */
  public static Optional<Rejection> since(
      Draft draft, StoredObject object, String what, Optional<Long> version) {
    return version
        .filter(seen -> !draft.isCurrent(object, seen) && !onlyProgressed(draft, object, seen))
        .map(seen -> changed(what, seen));
  }

  public static Rejection changed(String what, long version) {
    return Rejection.conflict(
        what + " has changed since version " + version + ": check it, then try again");
  }

  /**
   * The progress of a rolling update gives the service new versions, and that is when people roll
   * back. Every version after the one that the update was written over has the same spec.
   */
  private static boolean onlyProgressed(Draft draft, StoredObject object, long seen) {
    return object instanceof Service service
        && !draft.changes(service)
        && seen <= service.version().index()
        && service.bookkeeping().updateRun().filter(run -> run.number() < seen).isPresent();
  }
}
