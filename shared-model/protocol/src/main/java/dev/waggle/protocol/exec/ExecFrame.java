package dev.waggle.protocol.exec;

import dev.waggle.model.id.TaskId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The frame types of a container operation that a manager relays to an agent. A frame is the type's
 * ordinal (1 byte), the content length (2 bytes) and the content. Add new types at the end.
 */
public enum ExecFrame {
  /** The manager's first frame: {@link Open} as JSON. */
  OPEN,
  /** The agent has found the container: {@link Ready} as JSON. */
  READY,
  /** Replaces {@link #READY} or the engine's answer: {@link Refusal} as JSON. */
  REFUSAL,
  /** The manager's second frame: {@link Head} as JSON. */
  HEAD,
  /** From the manager: the request body, then stdin. From the agent: the engine's output. */
  DATA,
  /** Ends the request body, stdin or the engine's output. */
  END,
  /** A keep-alive. Each side sends one every second. */
  ALIVE,
  /** From the agent: the engine has received all of stdin, or accepts no more. */
  DELIVERED;

  /** The first byte of a call, which selects this protocol. */
  public static final byte CALL_TYPE = 2;

  public static final int HEADER_BYTES = 3;
  public static final int MAX_BYTES = 0xffff;

  /**
   * The target and operation of the call.
   *
   * @param operation the name of a {@link ContainerOperation}
   * @param exec the engine's id of an exec, if the operation is about one
   */
  public record Open(TaskId task, String operation, Optional<String> exec) {}

  /** The agent awaits the request. Has its engine's API version range; empty if unknown. */
  public record Ready(String lowestApi, String highestApi) {}

  /**
   * The agent refused the request, and did not pass it to the engine.
   *
   * @param status the HTTP status
   * @param reason the error message, to be prefixed with the node's name
   */
  public record Refusal(long status, String reason) {}

  /**
   * The parts of a request that the client controls. The agent builds the request itself.
   *
   * @param query as it was sent, without the question mark
   * @param headers only those in {@link #HEADERS}
   * @param length of the body in bytes, -1 if it is not known
   * @param oldHttp whether the client speaks HTTP/1.0, which has no chunks
   */
  public record Head(
      Optional<String> apiVersion,
      String query,
      Map<String, String> headers,
      long length,
      boolean oldHttp) {
    public static final List<String> HEADERS =
        List.of(
            "Accept",
            "Accept-Encoding",
            "Content-Type",
            "Origin",
            "Sec-WebSocket-Key",
            "Sec-WebSocket-Protocol",
            "Sec-WebSocket-Version",
            "Upgrade");

    public Head {
      headers = Map.copyOf(headers);
    }
  }

  public static Optional<ExecFrame> of(int first) {
    return first >= 0 && first < values().length ? Optional.of(values()[first]) : Optional.empty();
  }

  /**
   * Returns the frame header for content of {@code length} bytes.
   *
   * @throws IllegalArgumentException if the length exceeds {@link #MAX_BYTES}
   */
  public byte[] header(int length) {
    if (length > MAX_BYTES) {
      throw new IllegalArgumentException("a frame of " + length + " bytes");
    }
    return new byte[] {(byte) ordinal(), (byte) (length >> 8), (byte) length};
  }

  /** A whole frame; throws as {@link #header} does. */
  public byte[] encode(byte[] content) {
    return ByteBuffer.allocate(HEADER_BYTES + content.length)
        .put(header(content.length))
        .put(content)
        .array();
  }

  public byte[] encodeEmpty() {
    return header(0);
  }
}
