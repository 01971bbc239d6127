package dev.waggle.manager.app.console;

/**
 * Ties a page's session key to the plain HTTP listener that served it. While that port was free,
 * another local user may have bound it and captured the cookie and the key. The session's hash
 * covers the whole key, so the listener's suffix cannot be stripped. Thread-safe.
 */
final class PageKeys {
  private static final String SEPARATOR = ".";

  private volatile String listenerId = new Secrets().name();

  void invalidateKeys() {
    listenerId = new Secrets().name();
  }

  String withListenerId(String key) {
    return key + SEPARATOR + listenerId;
  }

  boolean isOutdated(String key) {
    return key.contains(SEPARATOR) && !key.endsWith(SEPARATOR + listenerId);
  }
}
