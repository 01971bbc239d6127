/** What the commands that ask the leader have in common. */
@NullMarked
package dev.waggle.cli.command;

import org.jspecify.annotations.NullMarked;
