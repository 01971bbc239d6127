/** The calls to CSI plugins, by gRPC on their unix sockets. */
@NullMarked
package dev.waggle.agent.adapter.csi;

import org.jspecify.annotations.NullMarked;
