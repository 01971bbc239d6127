/** Which images this node has pulled, and when they are removed. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.image;
