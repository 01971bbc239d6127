/** API commands on cluster volumes. */
@NullMarked
package dev.waggle.manager.core.volume;

import org.jspecify.annotations.NullMarked;
