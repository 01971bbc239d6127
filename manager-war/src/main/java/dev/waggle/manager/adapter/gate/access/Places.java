package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import java.util.HashMap;
import java.util.Map;

/**
 * A pool that people at the console share with other callers. A session gets only a part of it, and
 * so do all viewers and operators together. Thread-safe.
 */
public final class Places {
  private final int inAll;
  private final int belowAdministrator;
  private final int perSession;
  private final Map<ConsoleSessionId, Integer> ofSessions = new HashMap<>();
  private int taken;
  private int takenBelow;

  /** A session gets a quarter, and viewers and operators leave a quarter. */
  public Places(int inAll) {
    this(inAll, Math.max(1, inAll / 4));
  }

  /** Viewers and operators leave a quarter. */
  public Places(int inAll, int perSession) {
    this(inAll, inAll - inAll / 4, perSession);
  }

  Places(int inAll, int belowAdministrator, int perSession) {
    this.inAll = inAll;
    this.belowAdministrator = belowAdministrator;
    this.perSession = perSession;
  }

  public synchronized boolean hasRoom(Caller caller) {
    return taken < inAll
        && (!(caller instanceof Caller.Person person)
            || heldBy(person) < perSession
                && (isAdministrator(person) || takenBelow < belowAdministrator));
  }

  /** Takes a place until the same caller {@link #leave}s; false if there is none for it. */
  public synchronized boolean enter(Caller caller) {
    boolean room = hasRoom(caller);
    if (room) {
      count(caller, 1);
    }
    return room;
  }

  public synchronized void leave(Caller caller) {
    count(caller, -1);
  }

  public synchronized boolean isEmpty() {
    return taken == 0;
  }

  synchronized int heldBy(Caller.Person person) {
    return ofSessions.getOrDefault(person.session(), 0);
  }

  private void count(Caller caller, int places) {
    taken += places;
    if (caller instanceof Caller.Person person) {
      takenBelow += isAdministrator(person) ? 0 : places;
      ofSessions.merge(person.session(), places, Integer::sum);
      ofSessions.remove(person.session(), 0);
    }
  }

  private static boolean isAdministrator(Caller.Person person) {
    return person.has(ConsoleRole.ADMINISTRATOR);
  }
}
