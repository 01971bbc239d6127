package dev.waggle.model.stack;

import java.util.List;

/**
 * The answer to a deploy or rollback.
 *
 * @param revision the stack's newest revision
 * @param changed false if no service, network, secret or config was written
 */
public record StackDeployed(long revision, boolean changed, List<Note> notes) {}
