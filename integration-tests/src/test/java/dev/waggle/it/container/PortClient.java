package dev.waggle.it.container;

import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A network client that sends raw requests to a port, with or without TLS and a certificate. It
 * trusts every server.
 */
final class PortClient {
  private static final char[] PASSWORD = "test".toCharArray();
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final String name;
  private final Optional<SSLContext> tls;

  private PortClient(String name, Optional<SSLContext> tls) {
    this.name = name;
    this.tls = tls;
  }

  static PortClient plain() {
    return new PortClient("without TLS", Optional.empty());
  }

  static PortClient anonymous() throws Exception {
    return new PortClient("without a certificate", Optional.of(context(new KeyManager[0])));
  }

  /** Claims to be a manager of the swarm, with a certificate from its own CA. */
  static PortClient forged(String cluster, String manager) throws Exception {
    CertificateAuthority own = CertificateAuthority.create(InstantSource.system());
    NodeKey key = NodeKey.generate();
    Identity claimed = new Identity(new NodeId(manager), Role.MANAGER, new ClusterId(cluster));
    String chain = own.sign(key.request(), claimed, Duration.ofDays(1)) + own.root().pem();
    return new PortClient(
        "with a forged certificate", Optional.of(context(keys(key.pem(), chain))));
  }

  /** Authenticates as a real manager, with the certificate in that manager's directory. */
  static PortClient manager(Path node) throws Exception {
    String key = Files.readString(node.resolve("key.pem"));
    String chain = Files.readString(node.resolve("cert.pem"));
    return new PortClient("with a manager's certificate", Optional.of(context(keys(key, chain))));
  }

  /** Joins as a worker and keeps the certificate. */
  static PortClient worker(String manager, String token) throws Exception {
    NodeKey key = NodeKey.generate();
    JoinRequest request =
        new JoinRequest(
            token,
            key.request(),
            Optional.empty(),
            Optional.of("127.0.0.1:1"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.of(Release.CURRENT));
    JoinOutcome<JoinGrant> outcome =
        new JoinClient(InstantSource.system(), LIMIT).join(manager, request, key);
    if (!(outcome instanceof JoinOutcome.Granted<JoinGrant> granted)) {
      throw new AssertionError("not admitted: " + outcome);
    }
    return new PortClient(
        "with a worker's certificate",
        Optional.of(context(keys(key.pem(), granted.grant().certificate()))));
  }

  /**
   * Sends the request and returns all that arrives until the port ends the connection. A port that
   * cannot be reached, or that stays silent, has refused nothing: that throws.
   */
  String send(int port, String request) throws IOException {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    try (Socket socket = connect(port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      try {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        socket.getInputStream().transferTo(said);
      } catch (SSLException | SocketException _) {
        // A failed handshake or a reset ends the answer, too.
      }
    }
    return said.toString(StandardCharsets.ISO_8859_1);
  }

  private Socket connect(int port) throws IOException {
    Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
    return tls.isEmpty()
        ? plain
        : tls.get().getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
  }

  private static SSLContext context(KeyManager[] keys) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {new Trusting()}, new SecureRandom());
    return context;
  }

  private static KeyManager[] keys(String keyPem, String chainPem) throws Exception {
    String base64 = keyPem.replaceAll("-----[A-Z ]+-----", "").replaceAll("\\s", "");
    PrivateKey key =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(base64)));
    Certificate[] chain =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(
                new ByteArrayInputStream(chainPem.getBytes(StandardCharsets.US_ASCII)))
            .toArray(Certificate[]::new);
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, PASSWORD);
    store.setKeyEntry("own", key, PASSWORD, chain);
    KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
    factory.init(store, PASSWORD);
    return factory.getKeyManagers();
  }

  @Override
  public String toString() {
    return name;
  }

  private static final class Trusting implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
