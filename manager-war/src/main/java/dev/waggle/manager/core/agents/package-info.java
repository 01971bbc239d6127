/** The managers' side of the protocol with agents. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.agents;
