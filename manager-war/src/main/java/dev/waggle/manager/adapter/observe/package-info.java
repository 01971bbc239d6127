/** The manager's readiness check and gauges, for monitoring. */
@NullMarked
package dev.waggle.manager.adapter.observe;

import org.jspecify.annotations.NullMarked;
