/** Deploys or rolls back a whole stack in one transaction. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.stack;
