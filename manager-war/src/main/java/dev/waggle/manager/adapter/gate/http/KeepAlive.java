package dev.waggle.manager.adapter.gate.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;

/** TCP keep-alive for connections that stay idle for long. */
public final class KeepAlive {
  private KeepAlive() {}

  /** Enables keep-alive, to detect a peer that lost power without closing the connection. */
  public static void enable(Channel channel) {
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, 30);
    channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, 5);
  }
}
