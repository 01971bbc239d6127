/** The history in sentences: one for each event, with the tasks that it moved beneath it. */
@NullMarked
package dev.waggle.manager.core.story;

import org.jspecify.annotations.NullMarked;
