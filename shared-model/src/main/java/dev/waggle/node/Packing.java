package dev.waggle.node;

import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The compression of one message. Each node gets every row of a shared network, so the leader
 * compresses a message once and sends the same bytes to all. Compressing the stream would cost that
 * for each node.
 */
public final class Packing {
  /** The query parameter by which an agent says that its stream may have packed messages. */
  public static final String PARAMETER = "packed";

  private Packing() {}

  /**
   * @param json a {@link ManagerMessage}
   */
  public static ManagerMessage.Packed pack(byte[] json) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Deflater deflater = new Deflater();
    try (OutputStream out = new DeflaterOutputStream(packed, deflater)) {
      out.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException("compressing into an array", e);
    } finally {
      deflater.end();
    }
    return new ManagerMessage.Packed(Payload.owning(packed.toByteArray()));
  }

  /** The message in it, if it is packed; else itself. */
  public static ManagerMessage unpack(ManagerMessage message) throws IOException {
    if (!(message instanceof ManagerMessage.Packed packed)) {
      return message;
    }
    try (InputStream json = new InflaterInputStream(packed.deflated().stream())) {
      return EngineJson.log().fromJson(json, ManagerMessage.class);
    }
  }
}
