/** What a manager and an agent say in a call about the container of a task. */
@NullMarked
package dev.waggle.dispatch.exec;

import org.jspecify.annotations.NullMarked;
