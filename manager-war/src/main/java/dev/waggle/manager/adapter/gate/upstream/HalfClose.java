package dev.waggle.manager.adapter.gate.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

/** Signals EOF in-band, on a backend connection that must stay open both ways. */
public interface HalfClose extends ChannelHandler {
  void endOutput(Channel channel);
}
