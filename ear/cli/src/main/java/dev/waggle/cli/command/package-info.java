/** What all commands share: input and output, failures, and the connection to the swarm. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.command;
