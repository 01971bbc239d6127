package dev.waggle.manager.adapter.gate.access;

import dev.waggle.protocol.Headers;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;

/** Tells a client in each answer that its certificate expires soon. */
public final class ExpiryNotice extends ChannelOutboundHandlerAdapter {
  private final String name;
  private final Clients clients;

  public ExpiryNotice(String name, Clients clients) {
    this.name = name;
    this.clients = clients;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  public void write(ChannelHandlerContext context, Object part, ChannelPromise promise) {
    if (part instanceof HttpResponse head) {
      head.headers().remove(Headers.WARNING);
      clients.expiryWarning(name).ifPresent(text -> head.headers().set(Headers.WARNING, text));
    }
    context.write(part, promise);
  }
}
