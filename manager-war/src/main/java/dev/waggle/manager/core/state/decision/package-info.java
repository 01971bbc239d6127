/** The interfaces of commands and deciders, with their context and their results. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.decision;
