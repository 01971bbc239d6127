package dev.waggle.manager.app.console;

import static dev.waggle.manager.app.console.ConsoleManager.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console with the operator's own certificate. */
@Timeout(60)
class ConsoleCertificateTest {
  @TempDir private Path dir;

  private ConsoleOptions options(int port) {
    return ConsoleOptions.of(
        Optional.of("127.0.0.1:" + port),
        Optional.of(dir + "/cert.pem"),
        Optional.of(dir + "/key.pem"));
  }

  private static CertificateAuthority selfSigned() {
    return CertificateAuthority.create(InstantSource.system());
  }

  private void install(CertificateAuthority certificate, CertificateAuthority key)
      throws IOException {
    Files.writeString(dir.resolve("cert.pem"), certificate.root().pem());
    Files.writeString(dir.resolve("key.pem"), key.keyPem());
  }

  private static int status(int port, CertificateAuthority trusted, String protocol)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    byte[] pem = trusted.root().pem().getBytes(StandardCharsets.UTF_8);
    store.setCertificateEntry(
        "it",
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem)));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (Wire wire = Wire.tls(new InetSocketAddress("127.0.0.1", port), context, protocol)) {
      return wire.get("/ui/").status();
    }
  }

  @Test
  void changed_files_are_used_as_soon_as_they_fit_together() throws Exception {
    int port = FreePorts.inARow(1);
    CertificateAuthority first = selfSigned();
    CertificateAuthority second = selfSigned();
    install(first, first);
    try (ConsoleManager manager =
        new ConsoleManager(
            Clusters.clusterWith(Clusters.cluster()), options(port), dir, TestNode.LONG_TIMEOUTS)) {
      LinkGrant link = manager.link(ConsoleRole.VIEWER);
      assertThat(link.link()).startsWith("https://127.0.0.1:" + port + "/ui/#");
      assertThat(manager.logins(ROOT).open(new SignIn(link.code(), false, false)).setCookie())
          .startsWith("__Host-");
      assertThatThrownBy(() -> status(port, first, "TLSv1.2")).isInstanceOf(IOException.class);

      install(second, first);
      manager.port.poll();
      assertThat(status(port, first, "TLSv1.3")).isEqualTo(200);

      install(second, second);
      manager.port.poll();
      assertThat(status(port, second, "TLSv1.3")).isEqualTo(200);
      assertThat(manager.link(ConsoleRole.VIEWER).fingerprint()).isNotEqualTo(link.fingerprint());
    }
  }

  @Test
  void a_port_that_is_taken_leaves_no_link_behind() throws IOException {
    CertificateAuthority own = selfSigned();
    install(own, own);
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ConsoleManager manager =
            new ConsoleManager(
                Clusters.clusterWith(Clusters.cluster()),
                options(taken.getLocalPort()),
                dir,
                TestNode.LONG_TIMEOUTS)) {
      assertThatThrownBy(() -> manager.link(ConsoleRole.VIEWER))
          .hasMessageContainingAll("already in use", "--console ADDR:PORT");
      assertThat(manager.logins(ROOT).list()).isEmpty();
    }
  }

  @Test
  void wrong_files_or_settings_stop_the_start() throws IOException {
    assertThatThrownBy(() -> new ConsoleCertificate(options(1), dir, _ -> Optional.empty()))
        .hasMessageContaining("cannot read " + dir);
    install(selfSigned(), selfSigned());
    assertThatThrownBy(() -> new ConsoleCertificate(options(1), dir, _ -> Optional.empty()))
        .hasMessageContaining("the key does not belong");
    assertThatThrownBy(() -> options(70_000)).hasMessageContaining("must look like ADDR:PORT");
    assertThatThrownBy(
            () -> ConsoleOptions.of(Optional.of("a:1"), Optional.of("c"), Optional.empty()))
        .hasMessageContaining("set both or neither");
    assertThatThrownBy(
            () -> ConsoleOptions.of(Optional.empty(), Optional.of("c"), Optional.of("k")))
        .hasMessageContaining("needs waggle.console");
  }
}
