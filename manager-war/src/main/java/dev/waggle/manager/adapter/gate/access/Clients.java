package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Who may use the API from another machine. Safe for use by several threads; no call blocks. */
public interface Clients {
  /** Of a gate that serves none. */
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
        public boolean isInformed() {
          return true;
        }
      };

  /**
   * TLS that serves clients beside nodes; empty on a worker, and in a swarm that never had one.
   *
   * @param address of this machine, to which the connection has come
   */
  Optional<SSLContext> tls(String address);

  /** Why the owner of the key with that digest is not served now; empty if it is. */
  Optional<String> refusal(String name, String key);

  /** Whether this manager would have heard by now of a certificate that was revoked. */
  boolean isInformed();
}
