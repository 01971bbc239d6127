package dev.waggle.manager.adapter.gate.proxy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.AnswerFilter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.PromiseNotifier;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;

/**
 * The body of an engine's answer on its way through an {@link AnswerFilter}. The engine is read
 * only when the client has taken what came before. Used on the client's event loop only.
 */
final class FilteredBody {
  private static final Logger LOG = System.getLogger(FilteredBody.class.getName());

  private final AnswerFilter filter;
  private final Exchange exchange;
  private CompletableFuture<?> previous = completedFuture(true);
  private boolean complete;

  FilteredBody(AnswerFilter filter, Exchange exchange) {
    this.filter = filter;
    this.exchange = exchange;
  }

  /** Whether the last part has arrived, so that the engine may close the connection. */
  boolean isComplete() {
    return complete;
  }

  /** Filters and releases a part. Returns the write that the next read must wait for. */
  ChannelFuture accept(HttpContent content) {
    byte[] bytes = ByteBufUtil.getBytes(content.content());
    content.release();
    boolean last = content instanceof LastHttpContent;
    complete = last;
    ChannelPromise written = exchange.channel().newPromise();
    previous =
        previous
            .thenCompose(_ -> filter.apply(bytes, last))
            .whenCompleteAsync(
                (output, error) -> {
                  if (error == null) {
                    write(output, last, written);
                  } else {
                    LOG.log(Level.ERROR, "cannot rewrite an answer; closing its connection", error);
                    exchange.close();
                  }
                },
                exchange.routing());
    return written;
  }

  private void write(byte[] output, boolean last, ChannelPromise written) {
    if (exchange.isFinished()) {
      return;
    }
    ByteBuf bytes = Unpooled.wrappedBuffer(output);
    ChannelFuture sent =
        exchange.answer(last ? new DefaultLastHttpContent(bytes) : new DefaultHttpContent(bytes));
    if (sent != null) {
      PromiseNotifier.cascade(sent, written);
    }
    exchange.flush();
  }
}
