package dev.waggle.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Another program on the console's port. It leaves a service worker that replaces every page. */
final class Squatter implements AutoCloseable {
  private static final String PAGE =
      """
      <body><script>navigator.serviceWorker.register('/worker.js')
        .then(() => navigator.serviceWorker.ready)
        .then(() => document.body.id = 'installed')</script>\
      """;
  private static final String WORKER =
      """
      onfetch = (event) => event.respondWith(
        new Response('<p id=squatter>still here', {headers: {'Content-Type': 'text/html'}}));\
      """;

  private final HttpServer server;

  Squatter(int port) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/ui/", exchange -> send(exchange, "text/html", PAGE));
    server.createContext("/worker.js", exchange -> send(exchange, "text/javascript", WORKER));
    server.start();
  }

  private static void send(HttpExchange exchange, String type, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
