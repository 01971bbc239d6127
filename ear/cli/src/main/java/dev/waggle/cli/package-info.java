/** The {@code waggle} command line: its list of commands, its parser and its help. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli;
