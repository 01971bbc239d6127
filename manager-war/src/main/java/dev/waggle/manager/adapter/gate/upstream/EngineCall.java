package dev.waggle.manager.adapter.gate.upstream;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A small request of the gate itself to the host's engine, on its own connection. */
record EngineCall(EventLoop loop, Path engine) {
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Sends the request, and calls exactly one of the callbacks on the event loop.
   *
   * @param limitSeconds the read timeout
   * @param onAnswer gets the response, which is valid only during the call
   * @param onError gets the reason for a failure
   */
  void send(
      FullHttpRequest request,
      int limitSeconds,
      Consumer<FullHttpResponse> onAnswer,
      Consumer<String> onError) {
    request
        .headers()
        .set(HttpHeaderNames.HOST, "localhost")
        .set(HttpHeaderNames.CONNECTION, "close");
    new Bootstrap()
        .group(loop)
        .channel(EpollDomainSocketChannel.class)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel
                    .pipeline()
                    .addLast(
                        new ReadTimeoutHandler(limitSeconds),
                        new HttpClientCodec(),
                        new HttpObjectAggregator(MAX_BYTES),
                        new Answer(request, onAnswer, onError));
              }
            })
        .connect(new DomainSocketAddress(engine.toFile()))
        .addListener(connected -> {
          if (!connected.isSuccess()) {
            onError.accept("cannot reach the engine: " + connected.cause().getMessage());
          }
        });
  }

  private static final class Answer extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final FullHttpRequest request;
    private final Consumer<FullHttpResponse> onAnswer;
    private final Consumer<String> onError;
    private boolean notified;

    Answer(FullHttpRequest request, Consumer<FullHttpResponse> onAnswer, Consumer<String> onError) {
      this.request = request;
      this.onAnswer = onAnswer;
      this.onError = onError;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ctx.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse response) {
      if (!notified) {
        notified = true;
        onAnswer.accept(response);
      }
      ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      if (!notified) {
        notified = true;
        onError.accept("the engine broke off before it answered");
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close();
    }
  }
}
