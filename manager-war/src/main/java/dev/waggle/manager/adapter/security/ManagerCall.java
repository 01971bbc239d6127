package dev.waggle.manager.adapter.security;

import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls;
import dev.waggle.node.HttpCalls.Identified;
import dev.waggle.node.host.Routing;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Sends requests to one manager's cluster port, with a timeout. */
final class ManagerCall {
  /** Small, because the peer may not be trusted yet. */
  private static final int MAX_BYTES = 1 << 20;

  private final HttpCalls client;
  private final String manager;
  private final Duration timeout;

  /**
   * @param manager host and port
   * @param timeout the timeout of a whole request
   */
  ManagerCall(SSLContext context, String manager, Duration timeout) {
    this.client = new HttpCalls(Optional.of(context), timeout, MAX_BYTES);
    this.manager = manager;
    this.timeout = timeout;
  }

  private ManagerCall(ManagerCall other, String manager) {
    this.client = other.client;
    this.manager = manager;
    this.timeout = other.timeout;
  }

  /** A call to another address, with the same HTTP client. */
  ManagerCall at(String address) {
    return new ManagerCall(this, address);
  }

  HttpAnswer get(String path) throws IOException, InterruptedException {
    return send(client::send, request(path));
  }

  HttpAnswer post(String path, byte[] json) throws IOException, InterruptedException {
    return send(client::send, request(path, json));
  }

  /** Also returns the peer's certificate chain, for the caller to verify. */
  Identified getIdentified(String path) throws IOException, InterruptedException {
    return send(client::sendIdentified, request(path));
  }

  Identified postIdentified(String path, byte[] json) throws IOException, InterruptedException {
    return send(client::sendIdentified, request(path, json));
  }

  private HttpRequest.Builder request(String path, byte[] json) throws IOException {
    return request(path)
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofByteArray(json));
  }

  private HttpRequest.Builder request(String path) throws IOException {
    try {
      return HttpRequest.newBuilder(URI.create("https://" + Routing.dialable(manager) + path));
    } catch (IllegalArgumentException e) {
      throw new IOException("not an address: " + manager, e);
    }
  }

  private interface Sender<T> {
    T send(HttpRequest request, Duration timeout) throws IOException, InterruptedException;
  }

  private <T> T send(Sender<T> sender, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    try {
      return sender.send(request.build(), timeout);
    } catch (HttpTimeoutException e) {
      throw new IOException("no answer within " + timeout.toSeconds() + " s", e);
    } catch (IOException e) {
      throw new IOException(reason(e), e);
    }
  }

  /** Returns the message of the first certificate error among the causes, or the root cause's. */
  static String reason(Throwable failure) {
    Throwable deepest = failure;
    while (deepest.getCause() != null && !(deepest instanceof CertificateException)) {
      deepest = deepest.getCause();
    }
    // The JDK's client retries a failed connection on the closed channel, and loses the cause.
    if (failure instanceof ConnectException && deepest instanceof ClosedChannelException) {
      return "cannot connect";
    }
    String message = deepest.getMessage();
    return message == null ? deepest.getClass().getSimpleName() : message;
  }
}
