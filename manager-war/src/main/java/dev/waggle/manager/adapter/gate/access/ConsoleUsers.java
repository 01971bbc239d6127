package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;

/** The console's users and sessions, as this manager knows them. Thread-safe; no call blocks. */
public interface ConsoleUsers {
  /** The prefix of a session cookie's name. */
  String COOKIE = "waggle-";

  /** The prefix of a cookie that browsers accept only over HTTPS and from the host itself. */
  String SECURE_COOKIE = "__Host-" + COOKIE;

  /** Knows no sessions: for a gate without a console. */
  ConsoleUsers NONE =
      new ConsoleUsers() {
        @Override
        public Optional<Caller.ConsoleUser> identify(String cookie, String key) {
          return Optional.empty();
        }

        @Override
        public boolean isValid(Caller.ConsoleUser consoleUser) {
          return false;
        }

        @Override
        public boolean isViewOnly(String key) {
          return false;
        }

        @Override
        public void onRefused(String description) {}
      };

  /** Returns the user whose valid session has this cookie and this key. */
  Optional<Caller.ConsoleUser> identify(String cookie, String key);

  /** Whether the session is still valid, and has at least the role that the person is given. */
  boolean isValid(Caller.ConsoleUser consoleUser);

  /**
   * Whether the session key is limited to viewing. It is if the console's plain HTTP port was
   * unbound for a while, because another program could have bound it and read the key.
   */
  boolean isViewOnly(String key);

  /** Reports that a request to the console got 401 or 403. */
  void onRefused(String description);
}
