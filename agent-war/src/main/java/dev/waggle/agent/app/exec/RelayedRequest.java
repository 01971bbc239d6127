package dev.waggle.agent.app.exec;

import dev.waggle.node.http.HttpHead;
import dev.waggle.protocol.exec.ContainerOperation;
import dev.waggle.protocol.exec.ExecFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The HTTP request of one call. Input from the manager cannot alter its method, path or framing.
 *
 * @param head the request line and headers
 * @param length the body's length in bytes; negative if chunked
 * @param hijackStatus the status with which the engine switches the connection to a raw stream
 */
record RelayedRequest(HttpHead head, long length, OptionalInt hijackStatus) {
  private static final Pattern VERSION = Pattern.compile("[0-9.]+");
  private static final Pattern QUERY = Pattern.compile("[!-~\\x80-\\xff]*");
  private static final Pattern VALUE = Pattern.compile("[\\t -~]*");

  /**
   * @param id a container or exec id that the engine has confirmed
   */
  static RelayedRequest of(ContainerOperation operation, String id, ExecFrame.Head source)
      throws RefusedCall {
    StringBuilder line = new StringBuilder(operation.method()).append(' ');
    if (source.apiVersion().isPresent()) {
      line.append("/v").append(checked("API version", source.apiVersion().get(), VERSION));
    }
    line.append(operation.path(id));
    if (!source.query().isEmpty()) {
      line.append('?').append(checked("query", source.query(), QUERY));
    }
    line.append(source.oldHttp() && source.length() >= 0 ? " HTTP/1.0" : " HTTP/1.1");
    List<String> headers = new ArrayList<>(List.of("Host: localhost"));
    for (String name : ExecFrame.Head.HEADERS) {
      String value = source.headers().get(name);
      if (value != null) {
        headers.add(name + ": " + checked(name, value, VALUE));
      }
    }
    boolean upgrade = operation.mayHijack() && source.headers().containsKey("Upgrade");
    headers.add(upgrade ? "Connection: Upgrade" : "Connection: close");
    headers.add(
        source.length() < 0 ? "Transfer-Encoding: chunked" : "Content-Length: " + source.length());
    // A 200 may also be an ordinary response. That is safe, because the engine then closes.
    return new RelayedRequest(
        new HttpHead(line.toString(), headers),
        source.length(),
        operation.mayHijack() ? OptionalInt.of(upgrade ? 101 : 200) : OptionalInt.empty());
  }

  private static String checked(String what, String text, Pattern allowed) throws RefusedCall {
    if (!allowed.matcher(text).matches()) {
      throw new RefusedCall(400, "refuses the request: invalid character in its " + what);
    }
    return text;
  }

  boolean isHijackedBy(String statusLine) {
    return hijackStatus.isPresent()
        && statusLine.startsWith(" " + hijackStatus.getAsInt(), "HTTP/1.1".length());
  }
}
