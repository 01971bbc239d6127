/** {@code waggle stack run} and {@code exec}: a command in a service's container. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.run;
