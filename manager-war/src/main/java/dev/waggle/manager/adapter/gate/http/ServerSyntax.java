package dev.waggle.manager.adapter.gate.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/** Repairs or refuses requests that the application server would answer with an HTML error. */
public final class ServerSyntax {
  private static final String TOKEN = "[\\w!#$%&'*+.^`|~-]++";
  private static final String TYPE =
      TOKEN + "/" + TOKEN + "(?: *+; *+(?:" + TOKEN + "=(?:" + TOKEN + "|\"[^\"\\\\]*+\"))?+)*+";
  private static final Pattern ONE_TYPE = Pattern.compile(TYPE);
  private static final Pattern TYPES = Pattern.compile(TYPE + "(?: *+, *+" + TYPE + ")*+");
  private static final Pattern NOT_IN_PATHS = Pattern.compile("[\"<>\\[\\]^`{|}]");
  private static final Pattern SLASHES = Pattern.compile("//+");

  private ServerSyntax() {}

  /** The refusal of a body whose declared type is no media type. */
  public static Optional<DockerAnswer> refuseType(HttpRequest request) {
    String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
    return type.isEmpty() || ONE_TYPE.matcher(type).matches()
        ? Optional.empty()
        : Optional.of(
            DockerAnswer.error(
                400, "unsupported Content-Type header (" + type + "): must be 'application/json'"));
  }

  /**
   * Escapes the path, and takes out the media types that cannot be read. Doubled slashes become
   * one, as {@link RequestPath} has read them.
   */
  public static HttpRequest repaired(HttpRequest head) {
    HttpHeaders headers = head.headers();
    if (!ONE_TYPE.matcher(headers.get(HttpHeaderNames.CONTENT_TYPE, "")).matches()) {
      headers.remove(HttpHeaderNames.CONTENT_TYPE);
    }
    if (!TYPES.matcher(headers.get(HttpHeaderNames.ACCEPT, "")).matches()) {
      headers.remove(HttpHeaderNames.ACCEPT);
    }
    String[] parts = head.uri().split("\\?", 2);
    parts[0] =
        NOT_IN_PATHS
            .matcher(SLASHES.matcher(parts[0]).replaceAll("/"))
            .replaceAll(match -> URLEncoder.encode(match.group(), StandardCharsets.UTF_8));
    return head.setUri(String.join("?", parts));
  }
}
