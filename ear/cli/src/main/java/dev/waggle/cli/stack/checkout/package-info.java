/** A project's files on this machine: what is read, sent, and kept private. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.checkout;
