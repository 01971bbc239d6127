/** What a request would cause: the record of a future that was only played, and its plan. */
@NullMarked
package dev.waggle.manager.core.forecast;

import org.jspecify.annotations.NullMarked;
