package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import java.util.HashMap;
import java.util.Map;

/**
 * A pool of permits that console users share with other callers. There is a quota for each session,
 * one for all viewers and operators together, and one for all console users, because an
 * administrator can create more sessions. Thread-safe.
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

  /** Creates a pool of which one session may hold a quarter. */
  public SharedPool(int inAll) {
    this(inAll, Math.max(1, inAll / 4));
  }

  /** Creates a pool of which non-administrators may hold 3/4, and all console users 7/8. */
  public SharedPool(int inAll, int perSession) {
    this(inAll, inAll - inAll / 8, inAll - inAll / 4, perSession);
  }

  private SharedPool(int inAll, int ofPeople, int belowAdministrator, int perSession) {
    this.inAll = inAll;
    this.ofPeople = ofPeople;
    this.belowAdministrator = belowAdministrator;
    this.perSession = perSession;
  }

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

  /** Takes a permit until {@link #leave}. Returns false if the caller's quota is used up. */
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
