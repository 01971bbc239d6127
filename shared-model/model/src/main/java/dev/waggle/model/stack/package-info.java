/** Stacks: what Compose files ask for, and the bodies of the routes that deploy them. */
@NullMarked
package dev.waggle.model.stack;

import org.jspecify.annotations.NullMarked;
