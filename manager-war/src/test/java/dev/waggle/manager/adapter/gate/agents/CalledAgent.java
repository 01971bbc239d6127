package dev.waggle.manager.adapter.gate.agents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;

/** A played agent's end of a call about a container. */
record CalledAgent(Wire wire) implements AutoCloseable {
  ExecFrame.Open opened() throws IOException {
    assertThat(wire.in.read()).isEqualTo(ExecFrame.PURPOSE);
    return EngineJson.log().fromJson(next(ExecFrame.OPEN), ExecFrame.Open.class);
  }

  /** Says that its engine speaks 1.30 to 1.40. */
  ExecFrame.Head ready() throws IOException {
    say(ExecFrame.READY, new ExecFrame.Ready("1.30", "1.40"));
    return EngineJson.log().fromJson(next(ExecFrame.HEAD), ExecFrame.Head.class);
  }

  /** Takes a request without a body, and sends this for the engine. */
  void answer(String text) throws IOException {
    opened();
    ready();
    next(ExecFrame.END);
    send(text);
  }

  String next(ExecFrame expected) throws IOException {
    while (true) {
      ExecFrame kind = ExecFrame.of(wire.in.read()).orElseThrow();
      byte[] content = wire.in.readNBytes(wire.in.read() * 256 + wire.in.read());
      if (kind != ExecFrame.ALIVE) {
        assertThat(kind).isEqualTo(expected);
        return new String(content, UTF_8);
      }
    }
  }

  void say(ExecFrame kind, Object message) throws IOException {
    wire.out.write(kind.around(EngineJson.log().toJsonBytes(message)));
  }

  void send(String text) throws IOException {
    wire.out.write(ExecFrame.DATA.around(text.getBytes(UTF_8)));
  }

  void end() throws IOException {
    wire.out.write(ExecFrame.END.alone());
  }

  /** The gate sends a frame every second: it has some, but fewer than a node may be silent. */
  void assertHungUp() throws IOException {
    int most = 30 * ExecFrame.HEADER_BYTES;
    assertThat(wire.in.readNBytes(most)).hasSizeLessThan(most);
  }

  @Override
  public void close() throws IOException {
    wire.close();
  }
}
