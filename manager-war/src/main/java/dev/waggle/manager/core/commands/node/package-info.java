/** API commands on nodes. */
@NullMarked
package dev.waggle.manager.core.commands.node;

import org.jspecify.annotations.NullMarked;
