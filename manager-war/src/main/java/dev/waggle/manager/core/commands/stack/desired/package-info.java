/** What a deploy or rollback is to write. The steps that prepare it pass it on. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.stack.desired;
