/** Stacks as a whole: deploy and rollback in one transaction, revisions, drift and status. */
@NullMarked
package dev.waggle.manager.core.stack;

import org.jspecify.annotations.NullMarked;
