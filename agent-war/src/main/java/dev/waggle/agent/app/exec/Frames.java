package dev.waggle.agent.app.exec;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.util.Optional;

/** Reads and writes the frames of a manager's exec request. One thread reads; any may write. */
final class Frames {
  /** A manager sends a frame every second. After this long it is frozen or has lost power. */
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final DataInputStream in;
  private final OutputStream out;

  Frames(Socket call) throws IOException {
    call.setSoTimeout(READ_TIMEOUT_MILLIS);
    in = new DataInputStream(call.getInputStream());
    out = call.getOutputStream();
  }

  <T> T read(ExecFrame kind, Class<T> type) throws IOException {
    byte[] json = next(kind).orElseThrow(() -> new ProtocolException("no " + kind));
    try {
      return EngineJson.log().fromJson(json, type);
    } catch (MalformedJsonException e) {
      throw new IOException("a malformed " + kind, e);
    }
  }

  /** The content of the next frame, which must be of that kind; empty at an {@code END}. */
  Optional<byte[]> next(ExecFrame expected) throws IOException {
    while (true) {
      ExecFrame kind =
          ExecFrame.of(in.readUnsignedByte())
              .orElseThrow(() -> new ProtocolException("an unknown frame"));
      byte[] content = new byte[in.readUnsignedShort()];
      in.readFully(content);
      if (kind == expected) {
        return Optional.of(content);
      }
      if (kind == ExecFrame.END) {
        return Optional.empty();
      }
      if (kind != ExecFrame.ALIVE) {
        throw new ProtocolException(kind + " instead of " + expected);
      }
    }
  }

  /** Lets the manager close first. Closing with unread input would discard our output. */
  void awaitHangUp() throws IOException {
    in.transferTo(OutputStream.nullOutputStream());
  }

  void refuse(ExecFrame.Refusal refusal) throws IOException {
    write(ExecFrame.REFUSAL, refusal);
    awaitHangUp();
  }

  void write(ExecFrame kind, Object message) throws IOException {
    write(kind.encode(EngineJson.log().toJsonBytes(message)));
  }

  synchronized void write(byte[] frame) throws IOException {
    out.write(frame);
  }
}
