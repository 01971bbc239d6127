package dev.waggle.dispatch.exec;

import dev.waggle.model.id.TaskId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kinds of frames in a call about a container. A frame is the ordinal of its kind in one byte,
 * the length of its content in two, and the content. New kinds go to the end.
 */
public enum ExecFrame {
  /** The manager's first: {@link Open} as JSON. */
  OPEN,
  /** The agent has found the container: {@link Ready} as JSON. */
  READY,
  /** Instead of that, or of the engine's answer: {@link Refusal} as JSON. */
  REFUSAL,
  /** The manager's second: {@link Head} as JSON. */
  HEAD,
  /** From the manager the body, then a process's input; from the agent what the engine sends. */
  DATA,
  /** The end of each of these three. */
  END,
  /** Says only that the sender lives; each side sends one every second. */
  ALIVE,
  /** From the agent: the engine has all of a process's input, or takes no more. */
  DELIVERED;

  /** The first byte of such a call. */
  public static final byte PURPOSE = 2;

  public static final int HEADER_BYTES = 3;
  public static final int MOST_BYTES = 0xffff;

  /**
   * What the call is about.
   *
   * @param operation the name of a {@link ContainerOperation}
   * @param exec the engine's id of an exec, if the operation is about one
   */
  public record Open(TaskId task, String operation, Optional<String> exec) {}

  /**
   * The agent waits for the request. Its engine speaks these versions; each is empty if unknown.
   */
  public record Ready(String lowestApi, String highestApi) {}

  /**
   * Nothing was asked of the engine.
   *
   * @param status of HTTP
   * @param reason words that follow the node's name
   */
  public record Refusal(long status, String reason) {}

  /**
   * What a client may choose of a request. The agent writes the request itself.
   *
   * @param query as it was sent, without the question mark
   * @param headers of {@link #HEADERS}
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

  /** The kind that a frame's first byte names; empty if there is none. */
  public static Optional<ExecFrame> of(int first) {
    return first >= 0 && first < values().length ? Optional.of(values()[first]) : Optional.empty();
  }

  /**
   * What stands before a content of so many bytes.
   *
   * @throws IllegalArgumentException if they are more than {@link #MOST_BYTES}
   */
  public byte[] header(int length) {
    if (length > MOST_BYTES) {
      throw new IllegalArgumentException("a frame of " + length + " bytes");
    }
    return new byte[] {(byte) ordinal(), (byte) (length >> 8), (byte) length};
  }

  /** A whole frame; throws as {@link #header} does. */
  public byte[] around(byte[] content) {
    return ByteBuffer.allocate(HEADER_BYTES + content.length)
        .put(header(content.length))
        .put(content)
        .array();
  }

  public byte[] alone() {
    return header(0);
  }
}
