package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import java.util.HashMap;
import java.util.Map;

/**
 * A pool that people at the console share with other callers. A session gets only a part of it. So
 * do all viewers and operators together, and all people, because an administrator can make more
 * sessions. Thread-safe.
 */
public final class SharedPool {
  private final int inAll;
  private final int ofPeople;
  private final int belowAdministrator;
  private final int perSession;
  private final Map<ConsoleSessionId, Integer> ofSessions = new HashMap<>();
  private int taken;
  private int takenByPeople;
  private int takenBelow;

  /** A session gets a quarter. */
  public SharedPool(int inAll) {
    this(inAll, Math.max(1, inAll / 4));
  }

  /** Viewers and operators leave a quarter, and all people an eighth. */
  public SharedPool(int inAll, int perSession) {
    this(inAll, inAll - inAll / 8, inAll - inAll / 4, perSession);
  }

  private SharedPool(int inAll, int ofPeople, int belowAdministrator, int perSession) {
    this.inAll = inAll;
    this.ofPeople = ofPeople;
    this.belowAdministrator = belowAdministrator;
    this.perSession = perSession;
  }

  /** A pool that has no other callers. */
  public static SharedPool ofPeople(int inAll, int belowAdministrator, int perSession) {
    return new SharedPool(inAll, inAll, belowAdministrator, perSession);
  }

  public synchronized boolean hasRoom(Caller caller) {
    return taken < inAll
        && (!(caller instanceof Caller.Person person)
            || heldBy(person) < perSession
                && takenByPeople < ofPeople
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
      takenByPeople += places;
      takenBelow += isAdministrator(person) ? 0 : places;
      ofSessions.merge(person.session(), places, Integer::sum);
      ofSessions.remove(person.session(), 0);
    }
  }

  private static boolean isAdministrator(Caller.Person person) {
    return person.has(ConsoleRole.ADMINISTRATOR);
  }
}
