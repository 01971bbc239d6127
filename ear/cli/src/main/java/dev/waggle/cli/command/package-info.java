/** What all commands share: their input and output, their failures, and the way to the swarm. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.command;
