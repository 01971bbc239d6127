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
  private final int max;
  private final int maxConsole;
  private final int maxNonAdmin;
  private final int perSession;
  private final Map<ConsoleSessionId, Integer> usedBySession = new HashMap<>();
  private int used;
  private int usedByConsole;
  private int usedByNonAdmins;

  /** Creates a pool of which one session may hold a quarter. */
  public SharedPool(int max) {
    this(max, Math.max(1, max / 4));
  }

  /** Creates a pool of which non-administrators may hold 3/4, and all console users 7/8. */
  public SharedPool(int max, int perSession) {
    this(max, max - max / 8, max - max / 4, perSession);
  }

  private SharedPool(int max, int maxConsole, int maxNonAdmin, int perSession) {
    this.max = max;
    this.maxConsole = maxConsole;
    this.maxNonAdmin = maxNonAdmin;
    this.perSession = perSession;
  }

  public static SharedPool consoleOnly(int max, int maxNonAdmin, int perSession) {
    return new SharedPool(max, max, maxNonAdmin, perSession);
  }

  public synchronized boolean hasRoom(Caller caller) {
    return used < max
        && (!(caller instanceof Caller.ConsoleUser consoleUser)
            || heldBy(consoleUser) < perSession
                && usedByConsole < maxConsole
                && (isAdministrator(consoleUser) || usedByNonAdmins < maxNonAdmin));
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
    return used == 0;
  }

  synchronized int heldBy(Caller.ConsoleUser consoleUser) {
    return usedBySession.getOrDefault(consoleUser.session(), 0);
  }

  private void count(Caller caller, int delta) {
    used += delta;
    if (caller instanceof Caller.ConsoleUser consoleUser) {
      usedByConsole += delta;
      usedByNonAdmins += isAdministrator(consoleUser) ? 0 : delta;
      usedBySession.merge(consoleUser.session(), delta, Integer::sum);
      usedBySession.remove(consoleUser.session(), 0);
    }
  }

  private static boolean isAdministrator(Caller.ConsoleUser consoleUser) {
    return consoleUser.has(ConsoleRole.ADMINISTRATOR);
  }
}
