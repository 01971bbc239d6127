package dev.waggle.manager.adapter.gate.handler;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpObject;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The client's connection, for a {@link Responder}. Used on its event loop only. */
public interface ClientConnection {
  Channel channel();

  default EventLoop loop() {
    return channel().eventLoop();
  }

  /**
   * Writes a part of the answer, without a flush. The last part completes the request.
   *
   * @return the write, unless the part is dropped
   */
  @Nullable ChannelFuture answer(HttpObject part);

  /** Writes bytes of the body as one chunk, without a flush. */
  ChannelFuture write(ByteBuf chunk);

  void flush();

  /**
   * Returns the next bytes of the request's body, of any total size; none at its end. Fails if the
   * client sends nothing for the timeout of a body. One call at a time.
   */
  CompletableFuture<byte[]> readBody();

  /** Whether the head of the answer has been written. */
  boolean hasAnswerStarted();

  /** Whether the request has ended, or its connection has become a tunnel. */
  boolean isFinished();

  /** Sends this answer, or closes the connection if another answer has started. */
  void finishWith(DockerAnswer answer);

  /** Answers 101 and gives the connection to this handler; it is HTTP no longer. */
  void upgrade(ChannelHandler handler);

  /** Whether the caller is still a trusted node: its key or root CA may have been replaced. */
  boolean isStillNode();

  /** Closes the connection, so that the client sees an incomplete answer. */
  void close();
}
