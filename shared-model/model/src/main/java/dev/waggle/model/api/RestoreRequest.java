package dev.waggle.model.api;

import java.util.Optional;

/**
 * Body of {@code POST /waggle/v1/local/restore}. The addresses are those of {@code swarm init}.
 *
 * @param passphrase the backup's passphrase, or the unlock key
 * @param force restore even if the swarm may still run, unless a manager confirms that it does
 * @param externalCa the URL that signs this manager's certificate, in place of the backup's
 */
public record RestoreRequest(
    String passphrase,
    Optional<String> listenAddr,
    Optional<String> advertiseAddr,
    Optional<String> dataPathAddr,
    boolean force,
    Optional<String> externalCa) {
  @Override
  public String toString() {
    return "RestoreRequest[***]";
  }
}
