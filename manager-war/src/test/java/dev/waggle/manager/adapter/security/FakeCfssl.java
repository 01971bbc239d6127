package dev.waggle.manager.adapter.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/** An external CA on loopback that signs as a test tells it. */
final class FakeCfssl implements AutoCloseable {
  final CertificateAuthority authority = CertificateAuthority.create(Swarm.CLOCK);
  final AtomicInteger asked = new AtomicInteger();
  volatile Twist twist = _ -> {};
  private final HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

  interface Twist {
    void apply(Planned draft) throws Exception;
  }

  /** The certificate that the CA is about to issue. A test may alter it. */
  static final class Planned {
    CertificateAuthority issuer;
    PublicKey key;
    String subject = "CN=cfssl";
    List<String> hosts = List.of("127.0.0.1");
    List<KeyPurposeId> uses = List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    boolean isCa;
    Instant from = Swarm.NOW.minusSeconds(300);
    Duration lifetime = Duration.ofDays(30);
    String instead = "";

    Planned(CertificateAuthority issuer, PublicKey key) {
      this.issuer = issuer;
      this.key = key;
    }

    String pem() throws Exception {
      var made =
          CertificateAuthority.builder(
                  issuer.root().name(),
                  new X500Name(subject),
                  from.plus(lifetime),
                  from.plus(CertificateAuthority.BACK_DATED),
                  key,
                  new SecureRandom())
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa))
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  new ExtendedKeyUsage(uses.toArray(KeyPurposeId[]::new)))
              .addExtension(
                  Extension.subjectAlternativeName,
                  false,
                  new GeneralNames(
                      hosts.stream().map(ClusterPortTls::name).toArray(GeneralName[]::new)));
      return Pem.certificate(CertificateAuthority.signed(made, Pem.privateKey(issuer.keyPem())));
    }
  }

  FakeCfssl() throws Exception {
    KeyPair pair = NodeKey.newPair();
    Planned own = new Planned(authority, pair.getPublic());
    own.from = Instant.now().minusSeconds(300);
    server.setHttpsConfigurator(
        new HttpsConfigurator(
            ConsoleTls.of(own.pem(), Pem.privateKey(pair.getPrivate())).context()));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean signs = exchange.getRequestMethod().equals("POST");
            String answer =
                signs ? answer(new ObjectMapper().readTree(exchange.getRequestBody())) : "{}";
            exchange.sendResponseHeaders(signs ? 200 : 405, 0);
            exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
          } catch (Exception e) {
            throw new IOException(e);
          }
        });
    server.start();
  }

  private String answer(JsonNode sent) throws Exception {
    asked.incrementAndGet();
    PKCS10CertificationRequest request = Pem.request(sent.path("certificate_request").asText());
    Planned draft = new Planned(authority, CertificateAuthority.verifiedKey(request));
    draft.isCa = sent.path("profile").asText().equals("CA");
    if (draft.isCa) {
      draft.subject = request.getSubject().toString();
    } else {
      draft.subject =
          "O=%s,OU=%s,CN=%s"
              .formatted(
                  sent.at("/subject/names/0/O").asText(),
                  sent.at("/subject/names/0/OU").asText(),
                  sent.at("/subject/CN").asText());
      draft.hosts = new ArrayList<>();
      sent.path("hosts").forEach(host -> draft.hosts.add(host.asText()));
    }
    twist.apply(draft);
    return draft.instead.isEmpty()
        ? new ObjectMapper()
            .writeValueAsString(
                Map.of("success", true, "result", Map.of("certificate", draft.pem())))
        : draft.instead;
  }

  String url() {
    return "https://127.0.0.1:" + server.getAddress().getPort() + "/sign?hidden";
  }

  String pem() {
    return authority.root().pem();
  }

  ExternalRoot root() {
    return new ExternalRoot(pem(), List.of(url()), pem());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
