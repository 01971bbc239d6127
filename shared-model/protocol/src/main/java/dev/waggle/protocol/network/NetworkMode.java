package dev.waggle.protocol.network;

/** How a node implements overlay networks. */
public enum NetworkMode {
  /** Bridges, VXLAN and nftables: networks span machines. */
  MESH,
  /** Local mode: ordinary networks of one engine that all nodes share, and no privilege. */
  LOCAL
}
