/** What a node tells monitoring: whether it is ready, and its metrics. */
@NullMarked
package dev.waggle.manager.core.monitor;

import org.jspecify.annotations.NullMarked;
