/** Creates and shuts down tasks until each service has those that its spec asks for. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.orchestrator;
