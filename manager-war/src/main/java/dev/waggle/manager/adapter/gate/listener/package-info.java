/** The unix sockets and the cluster port: TLS, and the limits on connections. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.listener;
