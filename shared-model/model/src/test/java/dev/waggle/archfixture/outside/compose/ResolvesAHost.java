package dev.waggle.archfixture.outside.compose;

import java.net.InetSocketAddress;

/** Planted: a loader that uses the network. */
public final class ResolvesAHost {
  public Object address(String host) {
    return new InetSocketAddress(host, 443);
  }
}
