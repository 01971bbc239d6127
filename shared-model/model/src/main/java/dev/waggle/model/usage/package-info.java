/** The resource usage of tasks and machines, as agents report it and the API returns it. */
@NullMarked
package dev.waggle.model.usage;

import org.jspecify.annotations.NullMarked;
