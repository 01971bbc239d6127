package dev.waggle.manager.app.console;

/**
 * Ties the key of a page to the plain listener that served it. While that port was free, another
 * user of the machine may have taken it and got both halves of the session. The session's hash
 * covers the whole key, so nobody can take the listener's name off. Thread-safe.
 */
final class PageKeys {
  private static final String SEPARATOR = ".";

  private volatile String listener = new Secrets().name();

  /** The keys of all earlier listeners are outdated from now on. */
  void portWasFree() {
    listener = new Secrets().name();
  }

  String tied(String key) {
    return key + SEPARATOR + listener;
  }

  boolean isOutdated(String key) {
    return key.contains(SEPARATOR) && !key.endsWith(SEPARATOR + listener);
  }
}
