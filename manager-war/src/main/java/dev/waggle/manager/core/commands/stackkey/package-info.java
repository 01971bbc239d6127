/** What the key of a stack may do: change what the stack runs, never what it reaches. */
@NullMarked
package dev.waggle.manager.core.commands.stackkey;

import org.jspecify.annotations.NullMarked;
