package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;

/** Who has a session of the console, as this manager knows it. Thread-safe; no call blocks. */
public interface People {
  /** The beginning of the name of a session's cookie. */
  String COOKIE = "waggle-";

  /** What browsers take only over HTTPS, and only from the host itself. */
  String SECURE_COOKIE = "__Host-" + COOKIE;

  /** Of a gate that serves no console. */
  People NONE =
      new People() {
        @Override
        public Optional<Caller.Person> identify(String cookie, String key) {
          return Optional.empty();
        }

        @Override
        public boolean holds(Caller.Person person) {
          return false;
        }

        @Override
        public boolean onlyViews(String key) {
          return false;
        }

        @Override
        public void refused(String what) {}
      };

  /** Whose valid session has these two halves. */
  Optional<Caller.Person> identify(String cookie, String key);

  /** Whether the session is still valid, and has at least the role that the person is given. */
  boolean holds(Caller.Person person);

  /** Whether another program may have got this key, because its page's port has been free. */
  boolean onlyViews(String key);

  /** Notes that a request to the console got 401 or 403. */
  void refused(String what);
}
