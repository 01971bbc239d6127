package dev.waggle.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first line and the headers of an HTTP/1 message, for the connections that the JDK's client
 * cannot serve: unix sockets, pipes and upgrades. {@link HttpReader} reads what this writes.
 *
 * @param lines the headers, each as {@code Name: value}
 */
public record HttpHead(String firstLine, List<String> lines) {
  public HttpHead {
    lines = List.copyOf(lines);
  }

  public static HttpHead request(String method, String target, String host) {
    return new HttpHead(method + " " + target + " HTTP/1.1", List.of("Host: " + host));
  }

  /** The head of a response that is the last on its connection. */
  public static HttpHead response(int status, long bodyBytes) {
    return new HttpHead(
        "HTTP/1.1 " + status + " -", List.of("Connection: close", "Content-Length: " + bodyBytes));
  }

  /** Reads a response's head and no byte beyond it, as an upgrade needs. */
  public static HttpHead ofResponse(InputStream in) throws IOException {
    return HttpReader.ofResponse(in::read, 1).awaitHead();
  }

  public HttpHead with(String... more) {
    return new HttpHead(firstLine, Stream.concat(lines.stream(), Stream.of(more)).toList());
  }

  /** A request's method. */
  public String method() {
    return word(0);
  }

  /** A request's path and query. */
  public String target() {
    return word(1);
  }

  /** A response's status. */
  public int status() {
    return Integer.parseInt(word(1));
  }

  private String word(int index) {
    return firstLine.split(" ", 3)[index];
  }

  /** The headers' values by the name in lower case. */
  public Map<String, List<String>> headers() {
    Map<String, List<String>> headers = new HashMap<>();
    for (String line : lines) {
      String[] parts = line.split(":", 2);
      headers
          .computeIfAbsent(parts[0].toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
          .add(parts[parts.length - 1].strip());
    }
    return headers;
  }

  /** A header's first value. The name may have any case. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers().get(name.toLowerCase(Locale.ROOT))).map(List::getFirst);
  }

  /**
   * @throws IOException if a line has a line break, which could begin another header or request
   */
  public byte[] bytes() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String line : Stream.concat(Stream.of(firstLine), lines.stream()).toList()) {
      if (line.contains("\r") || line.contains("\n")) {
        throw new IOException("a path or header must not contain a line break");
      }
      text.append(line).append("\r\n");
    }
    return text.append("\r\n").toString().getBytes(ISO_8859_1);
  }

  /** Frames a part of a chunked body. An empty part ends the body. */
  public static byte[] chunk(byte[] part) {
    return (Integer.toHexString(part.length) + "\r\n" + new String(part, ISO_8859_1) + "\r\n")
        .getBytes(ISO_8859_1);
  }
}
