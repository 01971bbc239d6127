/** {@code waggle console}: links and sessions of the web console. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.console;
