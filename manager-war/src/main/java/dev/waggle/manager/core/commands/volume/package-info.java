/** API commands on cluster volumes. */
@NullMarked
package dev.waggle.manager.core.commands.volume;

import org.jspecify.annotations.NullMarked;
