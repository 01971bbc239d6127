package dev.waggle.manager.adapter.gate.proxy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * The header lines of a request, limited in number: each takes some 200 bytes of memory, however
 * short it is.
 */
final class HeaderLimit extends DefaultHttpHeaders {
  /** The application server accepts 100 header lines, and the gate adds some. */
  static final int MAX_LINES = 80;

  static final HttpHeadersFactory FACTORY =
      new HttpHeadersFactory() {
        @Override
        public HttpHeaders newHeaders() {
          return new HeaderLimit();
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
          return new HeaderLimit();
        }
      };

  private HeaderLimit() {
    super(
        DefaultHttpHeadersFactory.headersFactory().getNameValidator(),
        DefaultHttpHeadersFactory.headersFactory().getValueValidator());
  }

  /** The decoder adds every line through this overload. */
  @Override
  public HttpHeaders add(CharSequence name, Object value) {
    if (size() >= MAX_LINES) {
      throw new TooLongHttpHeaderException("more than " + MAX_LINES + " header lines");
    }
    return super.add(name, value);
  }
}
