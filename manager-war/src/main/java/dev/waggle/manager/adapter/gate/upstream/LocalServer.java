package dev.waggle.manager.adapter.gate.upstream;

/** The application server behind the gate. No method may block. */
@FunctionalInterface
public interface LocalServer {
  /** Returns the server's plain HTTP port. */
  int port();

  /** An IP address of this machine on which that port listens. */
  default String host() {
    return "127.0.0.1";
  }

  /** The manager's context root, such as {@code /waggle}; empty on Waggle's bundled server. */
  default String root() {
    return "";
  }

  /** Whether the server still holds its port. Another process there must not get the secret. */
  default boolean holdsPort() {
    return true;
  }
}
