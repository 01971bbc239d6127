package dev.waggle.model.api;

import java.util.Optional;

/**
 * Body of {@code POST /waggle/v1/backup}.
 *
 * @param passphrase absent to encrypt with the swarm's unlock key
 */
public record BackupRequest(Optional<String> passphrase) {
  @Override
  public String toString() {
    return "BackupRequest[***]";
  }
}
