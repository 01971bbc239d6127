package dev.waggle.manager.app.images;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.images.BlockInput;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.util.function.LongConsumer;

/** The body of a response. Closing it ends the exchange. */
final class BodyInput extends BlockInput {
  private final LocalHttpExchange exchange;
  private final LongConsumer onBytes;

  /**
   * @throws IOException with the other side's message, unless it answers with success
   */
  BodyInput(LocalHttpExchange exchange, LongConsumer onBytes) throws IOException {
    this.exchange = exchange;
    this.onBytes = onBytes;
    try {
      if (exchange.status() / 100 != 2) {
        throw new IOException(JsonTree.text(JsonTree.parse(exchange.answer().body()), "message"));
      }
    } catch (IOException e) {
      exchange.close();
      throw e;
    }
  }

  @Override
  protected int readBlock(byte[] bytes, int offset, int length) throws IOException {
    int count = exchange.body().read(bytes, offset, length);
    onBytes.accept(Math.max(0, count));
    return count;
  }

  @Override
  public void close() {
    exchange.close();
  }
}
