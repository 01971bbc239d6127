/** The unix sockets and the cluster port: TLS, and the limits on connections. */
@NullMarked
package dev.waggle.manager.adapter.gate.listener;

import org.jspecify.annotations.NullMarked;
