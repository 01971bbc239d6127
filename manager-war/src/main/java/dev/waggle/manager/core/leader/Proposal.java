package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.Transaction;

/** A transaction for the log. The unique {@code number} matches it with its outcome. */
public record Proposal(long number, Transaction transaction) {}
