package dev.waggle.model.api;

import dev.waggle.model.spec.Payload;
import java.util.Optional;

/**
 * Body of {@code POST /waggle/v1/local/restore/parts}: a backup may be larger than one request.
 *
 * @param size bytes of the whole file
 * @param offset where the data belong; 0 begins a new file
 */
public record BackupPart(long size, long offset, Optional<Payload> data) {}
