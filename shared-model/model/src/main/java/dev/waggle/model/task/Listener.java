package dev.waggle.model.task;

/**
 * A listening TCP socket in a task's container.
 *
 * @param address in canonical form
 */
public record Listener(String address, int port) {
  /** A task with more listeners reports none, because a partial list would mislead. */
  public static final int MAX_PER_TASK = 32;

  /** {@code ::} counts for IPv4, too: the kernel does not show whether a socket is IPv6 only. */
  public boolean isOnAllAddresses() {
    return address.equals("0.0.0.0") || address.equals("::");
  }

  public boolean isOnLoopback() {
    return address.startsWith("127.") || address.equals("::1");
  }
}
