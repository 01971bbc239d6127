package dev.waggle.model.stack;

import java.util.List;

/**
 * How a revision differs from the stored one before it. It holds no value that could be a secret.
 *
 * @param since that revision; 0 for the deploy that created the stack
 */
public record RevisionChanges(long number, long since, List<StackPlan.Change> changes) {}
