/** API commands on networks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.network;
