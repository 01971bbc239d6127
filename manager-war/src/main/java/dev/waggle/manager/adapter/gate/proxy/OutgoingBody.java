package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a request's body, queued for the backend. If the request may be retried, sent parts
 * are kept, within {@link BodyAdmission}'s limit. Confined to the exchange's event loop.
 */
final class OutgoingBody {
  private final Deque<HttpContent> unsent = new ArrayDeque<>();
  private final Deque<HttpContent> sent = new ArrayDeque<>();
  private @Nullable ByteBuf merged;
  private boolean kept;
  private @Nullable ChannelFuture lastWrite;

  /** Keeps sent parts for {@link #rewind}. Call it before the first send. */
  void keepForRetry() {
    kept = true;
  }

  boolean isKept() {
    return kept;
  }

  /** Merges further parts into one buffer: tiny parts would take many times their size. */
  void startMerging(ByteBufAllocator allocator) {
    merged = allocator.buffer();
  }

  /** Queues the part and takes ownership of it. */
  void add(HttpContent part) {
    ByteBuf bytes = merged;
    if (bytes == null) {
      unsent.add(part);
      return;
    }
    bytes.writeBytes(part.content());
    part.release();
    if (part instanceof LastHttpContent) {
      merged = null;
      unsent.add(new DefaultLastHttpContent(bytes));
    }
  }

  /** A copy of what was not sent yet. */
  byte[] unsent() {
    byte[] bytes = new byte[unsent.stream().mapToInt(part -> part.content().readableBytes()).sum()];
    int offset = 0;
    for (HttpContent part : unsent) {
      int length = part.content().readableBytes();
      part.content().getBytes(part.content().readerIndex(), bytes, offset, length);
      offset += length;
    }
    return bytes;
  }

  /** Replaces the body, which must be complete and unsent. */
  void replace(byte[] bytes) {
    release();
    unsent.add(new DefaultLastHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  /** Writes all queued parts, without a flush. */
  void sendTo(BackendHandler backend) {
    while (!unsent.isEmpty()) {
      HttpContent part = unsent.remove();
      if (kept) {
        sent.add(part.retainedDuplicate());
      }
      lastWrite = backend.send(part);
    }
  }

  /** The write of the newest part; null if nothing was sent on this connection. */
  @Nullable ChannelFuture lastWrite() {
    return lastWrite;
  }

  /** Queues the whole body again, for a retry on another connection. */
  void rewind() {
    if (!kept) {
      throw new AssertionError("a body that is not kept cannot be sent again");
    }
    while (!sent.isEmpty()) {
      unsent.addFirst(sent.removeLast());
    }
    lastWrite = null;
  }

  void release() {
    if (merged != null) {
      merged.release();
      merged = null;
    }
    unsent.forEach(ReferenceCountUtil::release);
    unsent.clear();
    sent.forEach(ReferenceCountUtil::release);
    sent.clear();
  }
}
