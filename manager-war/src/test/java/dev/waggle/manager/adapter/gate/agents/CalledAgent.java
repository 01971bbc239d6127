package dev.waggle.manager.adapter.gate.agents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;

/** A fake agent's end of the reverse connection that carries a container request. */
record CalledAgent(Wire wire) implements AutoCloseable {
  ExecFrame.Open opened() throws IOException {
    assertThat(wire.in.read()).isEqualTo(ExecFrame.CALL_TYPE);
    return EngineJson.log().fromJson(next(ExecFrame.OPEN), ExecFrame.Open.class);
  }

  /** Reports engine API versions 1.30 to 1.40, and returns the request's head. */
  ExecFrame.Head ready() throws IOException {
    say(ExecFrame.READY, new ExecFrame.Ready("1.30", "1.40"));
    return EngineJson.log().fromJson(next(ExecFrame.HEAD), ExecFrame.Head.class);
  }

  /** Reads a request without a body, and sends this text as the engine's response. */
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
    wire.out.write(kind.encode(EngineJson.log().toJsonBytes(message)));
  }

  void send(String text) throws IOException {
    wire.out.write(ExecFrame.DATA.encode(text.getBytes(UTF_8)));
  }

  void end() throws IOException {
    wire.out.write(ExecFrame.END.encodeEmpty());
  }

  /** Asserts that the gate closes within 30 keep-alive frames, before its own idle timeout. */
  void assertHungUp() throws IOException {
    int max = 30 * ExecFrame.HEADER_BYTES;
    assertThat(wire.in.readNBytes(max)).hasSizeLessThan(max);
  }

  @Override
  public void close() throws IOException {
    wire.close();
  }
}
