package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.compact.CompactReader;
import dev.waggle.protocol.compact.CompactTable;
import dev.waggle.protocol.compact.CompactWriter;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compresses the leader's network table messages one by one. Many nodes get the same message, so it
 * is compressed only once, while stream compression would repeat the work for each node.
 */
public final class Packing {
  /** Makes a leader of 0.6 send the compact (columnar) encoding, as later ones always do. */
  public static final String QUERY = "?packed=2";

  /** The size limit of a payload, so that its base64 fits the agent's JSON string limit. */
  public static final int MAX_BYTES = 8 << 20;

  private Packing() {}

  /**
   * @param json a {@link ManagerMessage}
   */
  public static ManagerMessage.Packed pack(byte[] json) {
    return new ManagerMessage.Packed(deflate(json));
  }

  /** Encodes a {@link CompactTable} message. Returns empty if no row fits, or it is too large. */
  public static Optional<ManagerMessage> compact(ManagerMessage.Networks message, TableBase base) {
    return CompactWriter.write(message, base)
        .flatMap(written -> {
          byte[] cbor = EngineJson.log().toCbor(written.table());
          return Math.max(cbor.length, written.random().size()) > MAX_BYTES
              ? Optional.empty()
              : Optional.of(new ManagerMessage.Lean(deflate(cbor), written.random()));
        });
  }

  /** Decodes a compact message, and returns any other unchanged. See {@link CompactReader#read}. */
  public static ManagerMessage expand(ManagerMessage message, NetworkTable table) {
    if (!(message instanceof ManagerMessage.Lean compact)) {
      return message;
    }
    try (InputStream in = new InflaterInputStream(compact.deflated().stream())) {
      byte[] cbor = in.readNBytes(MAX_BYTES + 1);
      if (Math.max(cbor.length, compact.random().size()) > MAX_BYTES) {
        throw new IllegalArgumentException("it has more than " + MAX_BYTES + " bytes");
      }
      return CompactReader.read(
          EngineJson.log().fromCbor(cbor, CompactTable.class), compact.random(), table);
    } catch (IOException | MalformedJsonException e) {
      throw new IllegalArgumentException("it is damaged: " + e.getMessage(), e);
    }
  }

  private static Payload deflate(byte[] bytes) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Deflater deflater = new Deflater();
    try (OutputStream out = new DeflaterOutputStream(packed, deflater)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("compressing into an array", e);
    } finally {
      deflater.end();
    }
    return Payload.owning(packed.toByteArray());
  }

  /** Decompresses a packed message, and returns any other unchanged. */
  public static ManagerMessage unpack(ManagerMessage message) throws IOException {
    if (!(message instanceof ManagerMessage.Packed packed)) {
      return message;
    }
    try (InputStream json = new InflaterInputStream(packed.deflated().stream())) {
      return EngineJson.log().fromJson(json, ManagerMessage.class);
    }
  }
}
