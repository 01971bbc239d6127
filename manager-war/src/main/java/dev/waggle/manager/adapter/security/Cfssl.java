package dev.waggle.manager.adapter.security;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The {@code sign} endpoint of CFSSL's API, over mutual TLS. Calls block. Thread-safe. */
final class Cfssl {
  private static final int MAX_BYTES = 256 << 10;

  private final Supplier<Optional<NodeCertificate>> ownCertificate;
  private final Duration timeout;
  private Optional<Client> cached = Optional.empty();

  private record Client(String roots, Optional<NodeCertificate> certificate, HttpCalls calls) {}

  private record Answer(boolean success, Optional<Result> result, List<Fault> errors) {}

  private record Result(String certificate) {}

  private record Fault(String message) {}

  /** The CA received the request and rejected it. */
  static final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;

    Refusal(String why) {
      super("it refuses: " + why);
    }
  }

  /**
   * @param ownCertificate the TLS client certificate, if a CA asks for one
   */
  Cfssl(Supplier<Optional<NodeCertificate>> ownCertificate, Duration timeout) {
    this.ownCertificate = ownCertificate;
    this.timeout = timeout;
  }

  /** Sends the order, and returns the CA's certificate text without validating it. */
  String sign(ExternalRoot root, String url, CaOrder order) throws IOException {
    HttpAnswer response =
        send(
            root,
            url,
            HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofByteArray(
                        EngineJson.api().toJsonBytes(order.body()))));
    String badResponse =
        "its answer (status " + response.status() + ") is not that of /api/v1/cfssl/sign";
    try {
      Answer answer = EngineJson.api().fromJson(response.body(), Answer.class);
      if (response.isSuccess() && answer.success() && answer.result().isPresent()) {
        return answer.result().get().certificate();
      }
      throw answer.errors().isEmpty()
          ? new IOException(badResponse)
          : new Refusal(answer.errors().getFirst().message());
    } catch (MalformedJsonException e) {
      throw new IOException(badResponse, e);
    }
  }

  /** Whether the CA is reachable. Signs nothing: CFSSL answers the GET with 405. */
  boolean isReachable(ExternalRoot root, String url) {
    try {
      return send(root, url, HttpRequest.newBuilder()).status() < 502; // 502 and up: a proxy
    } catch (IOException _) {
      return false;
    }
  }

  private HttpAnswer send(ExternalRoot root, String url, HttpRequest.Builder request)
      throws IOException {
    try {
      return client(root).send(request.uri(URI.create(url)).build(), timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request was cancelled", e);
    } catch (IllegalArgumentException e) {
      throw new IOException("expected a URL such as https://HOST:PORT/api/v1/cfssl/sign", e);
    } catch (HttpTimeoutException e) {
      throw new IOException("no answer within " + timeout.toSeconds() + " s", e);
    } catch (ConnectException e) {
      throw new IOException("cannot connect", e);
    } catch (IOException | GeneralSecurityException e) {
      String why = ManagerCall.reason(e);
      throw new IOException(
          why.matches("PKIX path (building.*|.*signature check failed)")
              ? "its TLS certificate is not signed by the root that it signs for"
              : why + " (does each side accept the other's TLS certificate?)",
          e);
    }
  }

  private synchronized HttpCalls client(ExternalRoot root)
      throws GeneralSecurityException, IOException {
    String roots = root.pem() + root.currentPem();
    Optional<NodeCertificate> certificate = ownCertificate.get();
    if (cached
        .filter(previous ->
            previous.roots().equals(roots) && previous.certificate().equals(certificate))
        .isEmpty()) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate one : Pem.certificates(roots)) {
        store.setCertificateEntry("root" + store.size(), one);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext tls =
          ReloadableTls.context(
              certificate.stream().map(SwappableKey::new).toArray(KeyManager[]::new),
              trust.getTrustManagers()[0]);
      cached =
          Optional.of(
              new Client(
                  roots,
                  certificate,
                  new HttpCalls(
                      Optional.of(tls),
                      timeout,
                      MAX_BYTES,
                      List.of(ReloadableTls.PROTOCOL, "TLSv1.2"))));
    }
    return cached.orElseThrow().calls();
  }
}
