package dev.waggle.model.api;

import java.util.Optional;

/**
 * Body of {@code POST /waggle/v1/backup}.
 *
 * @param passphrase absent to encrypt with the swarm's unlock key
 * @param confirms whether the backup is recorded as taken only after {@code POST
 *     /waggle/v1/backup/written}
 */
public record BackupRequest(Optional<String> passphrase, boolean confirms) {
  @Override
  public String toString() {
    return "BackupRequest[***]";
  }
}
