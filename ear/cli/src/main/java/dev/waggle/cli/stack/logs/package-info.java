/** {@code waggle stack logs}: follows and searches the logs of services. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.logs;
