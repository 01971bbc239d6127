/** The calls to CSI plugins, by gRPC on their unix sockets. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.csi;
