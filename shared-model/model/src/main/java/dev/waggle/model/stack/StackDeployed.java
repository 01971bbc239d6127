package dev.waggle.model.stack;

import dev.waggle.model.values.ValueRecord;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a deploy or rollback.
 *
 * @param revision the stack's newest revision
 * @param changed false if no service, network, secret or config was written
 * @param record for the checkout to store, and to send with its next deploy
 */
public record StackDeployed(
    long revision, boolean changed, List<Note> notes, Optional<ValueRecord> record) {}
