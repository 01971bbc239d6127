/** What a manager and an agent say in a call about the output of tasks. */
@NullMarked
package dev.waggle.dispatch.logs;

import org.jspecify.annotations.NullMarked;
