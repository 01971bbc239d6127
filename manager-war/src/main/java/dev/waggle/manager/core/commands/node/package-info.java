/** API commands on nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.node;
