/** Stacks: what Compose files ask for, and the bodies of the routes that deploy them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.stack;
