/** The node's metrics in the server's MicroProfile Metrics. */
@NullMarked
package dev.waggle.manager.adapter.observe;

import org.jspecify.annotations.NullMarked;
