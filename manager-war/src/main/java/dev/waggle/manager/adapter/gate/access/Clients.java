package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The remote clients that may use the API. Thread-safe; no call blocks. */
public interface Clients {
  /** Refuses all remote clients. */
  Clients NONE =
      new Clients() {
        @Override
        public Optional<SSLContext> tls(String address) {
          return Optional.empty();
        }

        @Override
        public Optional<String> refusal(String name, String key) {
          return Optional.of("this node serves no clients");
        }

        @Override
        public boolean isUpToDate() {
          return true;
        }
      };

  /**
   * Returns the TLS context that accepts clients as well as nodes. Empty on a worker, and in a
   * swarm that never had a client.
   *
   * @param address the local address of the connection
   */
  Optional<SSLContext> tls(String address);

  /** Returns why the client with this key digest is refused; empty if it is accepted. */
  Optional<String> refusal(String name, String key);

  /** Returns the stack of the client with this name, if its certificate is for one. */
  default Optional<String> stackOf(String name) {
    return Optional.empty();
  }

  /** Returns a line if the client's certificate expires soon. */
  default Optional<String> expiryWarning(String name) {
    return Optional.empty();
  }

  /** Whether this manager's state is recent enough to know of revoked certificates. */
  boolean isUpToDate();
}
