/** Computes the kernel state that lets networks span machines, and the commands that set it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.mesh;
