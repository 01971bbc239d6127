package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;

/**
 * Decodes requests within the gate's limits, one at a time, and refuses ambiguous body framing.
 * Pipelined requests stay undecoded, because objects would take many times the memory.
 */
final class RequestDecoder extends HttpRequestDecoder {
  /** Go's limit, and so Docker's: clients put long lists into the request line. */
  private static final int TRUSTED_BYTES = 1 << 20;

  private static final int LINE_BYTES = 8 * 1024;
  private static final int HEAD_BYTES = 16 * 1024;

  private boolean requestComplete;

  private RequestDecoder(int lineBytes, int headBytes) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(lineBytes)
            .setMaxHeaderSize(headBytes)
            .setMaxChunkSize(64 * 1024)
            .setHeadersFactory(HeaderLimit.FACTORY)
            .setTrailersFactory(HeaderLimit.FACTORY)
            .setUseRfc9112TransferEncoding(true));
  }

  /** Returns a decoder for the caller. Operators and managers may send long lists of names. */
  static RequestDecoder of(Caller caller) {
    return caller.isOperator() || caller.isManager()
        ? new RequestDecoder(TRUSTED_BYTES, TRUSTED_BYTES)
        : new RequestDecoder(LINE_BYTES, HEAD_BYTES);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf bytes, List<Object> out)
      throws Exception {
    if (!requestComplete) {
      super.decode(ctx, bytes, out);
      requestComplete = !out.isEmpty() && out.getLast() instanceof LastHttpContent;
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
    if (requestComplete) {
      // The superclass would read more by itself, because nothing was decoded.
      ctx.fireChannelReadComplete();
    } else {
      super.channelReadComplete(ctx);
    }
  }

  /** Whether bytes of a pipelined request are waiting for {@link #next}. */
  boolean hasPipelined() {
    return requestComplete && actualReadableBytes() > 0;
  }

  /** Allows the next request. Buffered bytes are decoded at the next read, even an empty one. */
  void next() {
    requestComplete = false;
  }
}
