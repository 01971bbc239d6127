package dev.waggle.manager.app.site;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.Visit;
import dev.waggle.manager.core.reading.site.Visit.Page;
import dev.waggle.model.site.Rule;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.node.http.HttpHead;
import dev.waggle.node.http.HttpReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * One GET to a port of this machine. The site's name goes only into SNI and {@code Host}, so no
 * label can make a manager resolve a name or call another address. It reads only the head.
 */
final class SiteRequest {
  /** The recipe's proxy answers 504 after four attempts of 2 s. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int BUFFER_BYTES = 4 << 10;
  private static final int DNS_NAME = 2;

  /** The recipe's router {@code no-route} matches the first header, and answers with the second. */
  private static final String CHECK = "Waggle-Check: 1";

  private static final String NO_ROUTE = "waggle-route: none";
  private static final List<String> TRAEFIK_404 =
      List.of(
          "content-length: 19",
          "content-type: text/plain; charset=utf-8",
          "x-content-type-options: nosniff");

  private final Page page;
  private final List<String> cookies;
  private final Duration timeout;

  private final long began = System.nanoTime();
  private Optional<SiteStatus.Certificate> certificate = Optional.empty();
  private Map<String, List<String>> headers = Map.of();

  private SiteRequest(Page page, List<String> cookies, Duration timeout) {
    this.page = page;
    this.cookies = cookies;
    this.timeout = timeout;
  }

  static Visit.Response send(Page page, int port, List<String> cookies, Duration timeout) {
    SiteRequest request = new SiteRequest(page, cookies, timeout);
    Answer answer = request.send(port);
    Optional<String> location =
        request.headers.getOrDefault("location", List.of()).stream().findFirst();
    return new Visit.Response(
        answer, request.headers, location.flatMap(to -> Locations.resolve(page, to)));
  }

  private Answer send(int port) {
    // Until the proxy has taken the connection, a timeout says nothing about the application.
    Kind ifLate = Kind.NO_PROXY;
    try (Socket plain = new Socket(Proxy.NO_PROXY)) {
      plain.connect(new InetSocketAddress("127.0.0.1", port), remainingMillis());
      plain.setSoTimeout(remainingMillis());
      Socket socket = page.secure() ? handshake(plain) : plain;
      ifLate = Kind.TIMEOUT;
      return exchange(socket);
    } catch (SocketTimeoutException _) {
      return answer(ifLate, 0);
    } catch (SSLException e) {
      return answer(e.getCause() instanceof IOException ? Kind.NO_PROXY : Kind.TLS_FAILED, 0);
    } catch (IOException | RuntimeException _) { // a site without an answer is never asked again
      return answer(Kind.NO_PROXY, 0);
    } catch (GeneralSecurityException _) {
      return answer(Kind.TLS_FAILED, 0);
    }
  }

  /** A new context each time: a resumed session would hide a new certificate. */
  private Socket handshake(Socket plain) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[0], new TrustManager[] {new AnyCertificate()}, null);
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIServerName(0, page.host().getBytes(ISO_8859_1)) {}));
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    certificate =
        Optional.of(describe((X509Certificate) socket.getSession().getPeerCertificates()[0]));
    return socket;
  }

  private SiteStatus.Certificate describe(X509Certificate leaf) throws CertificateParsingException {
    List<String> covering = List.of(page.host(), Rule.wildcardOf(page.host()));
    boolean hasName =
        Objects.requireNonNullElse(leaf.getSubjectAlternativeNames(), List.<List<?>>of()).stream()
            .filter(name -> name.get(0).equals(DNS_NAME))
            .anyMatch(name -> covering.contains(name.get(1).toString().toLowerCase(Locale.ROOT)));
    Instant end = leaf.getNotAfter().toInstant();
    Duration sixth = Duration.between(leaf.getNotBefore().toInstant(), end).dividedBy(6);
    return new SiteStatus.Certificate(
        hasName && end.isAfter(Instant.now()),
        hasName ? Optional.of(end) : Optional.empty(),
        hasName && end.minus(sixth).isBefore(Instant.now()));
  }

  private Answer exchange(Socket socket) throws IOException {
    HttpHead request =
        HttpHead.request("GET", page.path(), page.host())
            .with("User-Agent: waggle-check", "Accept: */*", CHECK, "Connection: close");
    if (!cookies.isEmpty()) {
      request = request.with("Cookie: " + String.join("; ", cookies));
    }
    socket.getOutputStream().write(request.bytes());
    HttpReader.Source inTime =
        (into, offset, length) -> {
          socket.setSoTimeout(remainingMillis());
          return socket.getInputStream().read(into, offset, length);
        };
    HttpHead head = HttpReader.ofResponse(inTime, BUFFER_BYTES).awaitHead();
    headers = head.headers();
    List<String> lines = head.lines().stream().map(line -> line.toLowerCase(Locale.ROOT)).toList();
    if (lines.contains(NO_ROUTE)) {
      return answer(Kind.NO_ROUTE, 404);
    }
    boolean isBare = head.status() == 404 && lines.containsAll(TRAEFIK_404);
    return answer(isBare ? Kind.BARE_404 : Kind.HTTP, head.status());
  }

  private int remainingMillis() throws SocketTimeoutException {
    long left = timeout.toMillis() - elapsedMillis();
    if (left <= 0) {
      throw new SocketTimeoutException();
    }
    return (int) left;
  }

  private long elapsedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }

  private Answer answer(Kind kind, int status) {
    return new Answer(kind, status, Instant.now(), elapsedMillis(), certificate);
  }

  /** The peer is on loopback and is sent no secret. Its certificate is reported, not trusted. */
  private static final class AnyCertificate implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("not a server");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
