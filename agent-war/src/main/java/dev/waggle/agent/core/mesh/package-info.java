/** What a host's kernel must hold so that networks span machines, and the steps that lead there. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.mesh;
