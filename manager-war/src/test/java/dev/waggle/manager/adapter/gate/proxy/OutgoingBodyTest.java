package dev.waggle.manager.adapter.gate.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import org.junit.jupiter.api.Test;

class OutgoingBodyTest {
  private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
  private final OutgoingBody body = new OutgoingBody();

  @Test
  void a_body_in_parts_of_one_byte_takes_about_its_size() {
    int size = 100_000;
    body.startMerging(memory);
    for (int i = 0; i < size; i++) {
      ByteBuf roomy = Unpooled.buffer(512).writeByte(i);
      body.add(new DefaultHttpContent(roomy));
      assertThat(roomy.refCnt()).isZero();
    }
    assertThat(memory.metric().usedHeapMemory()).isBetween((long) size, 2L * size);

    body.add(LastHttpContent.EMPTY_LAST_CONTENT);
    byte[] whole = body.unsent();
    assertThat(whole).hasSize(size);
    assertThat(whole[77_777]).isEqualTo((byte) 77_777);
    body.release();
    assertThat(memory.metric().usedHeapMemory()).isZero();
  }

  @Test
  void a_body_that_does_not_come_to_its_end_is_given_back() {
    body.startMerging(memory);
    body.add(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[] {1})));
    body.release();
    assertThat(memory.metric().usedHeapMemory()).isZero();
  }
}
