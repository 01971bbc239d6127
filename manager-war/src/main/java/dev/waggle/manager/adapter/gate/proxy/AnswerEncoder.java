package dev.waggle.manager.adapter.gate.proxy;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.time.Instant;
import java.util.Date;

/**
 * Encodes responses. It is given the method of the current request, because Netty's server codec
 * counts requests, and an interim 100 response breaks that count.
 */
final class AnswerEncoder extends HttpResponseEncoder {
  private HttpMethod requestMethod = HttpMethod.GET;

  void setRequestMethod(HttpMethod method) {
    requestMethod = method;
  }

  /** The server behind the gate sends no date. Docker does, and HTTP asks for it. */
  @Override
  protected void sanitizeHeadersBeforeEncode(HttpResponse response, boolean isAlwaysEmpty) {
    super.sanitizeHeadersBeforeEncode(response, isAlwaysEmpty);
    if (response.status().code() >= 200 && !response.headers().contains("Date")) {
      response.headers().set("Date", DateFormatter.format(Date.from(Instant.now())));
    }
  }

  @Override
  protected boolean isContentAlwaysEmpty(HttpResponse response) {
    return HttpMethod.HEAD.equals(requestMethod) || super.isContentAlwaysEmpty(response);
  }
}
