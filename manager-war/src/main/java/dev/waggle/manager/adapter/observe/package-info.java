/** The node's metrics in the server's MicroProfile Metrics. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.observe;
