/** Which images this node has pulled, and when they are removed. */
@NullMarked
package dev.waggle.agent.core.image;

import org.jspecify.annotations.NullMarked;
