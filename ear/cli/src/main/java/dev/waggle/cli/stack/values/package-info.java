/** {@code waggle stack env}: lists, changes and pulls a stack's values. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.values;
