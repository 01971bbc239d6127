package dev.waggle.manager.adapter.gate.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

/** A handler of a back connection that must stay open both ways, and so signals EOF in-band. */
public interface HalfClose extends ChannelHandler {
  void endOutput(Channel channel);
}
