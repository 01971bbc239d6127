/** What tasks and machines use: as agents report it, and as the API answers it. */
@NullMarked
package dev.waggle.model.usage;

import org.jspecify.annotations.NullMarked;
