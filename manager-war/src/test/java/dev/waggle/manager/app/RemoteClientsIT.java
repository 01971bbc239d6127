package dev.waggle.manager.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.RootCertificate;
import dev.waggle.manager.core.membership.cluster.ClientCommands;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that checks the server's name, with a real CA, log and gates. */
@Timeout(300)
class RemoteClientsIT {
  @TempDir private Path dir;

  @Test
  void every_manager_and_no_worker_serves_a_client_until_it_is_revoked() throws Exception {
    try (LoopbackNode first = new LoopbackNode(dir.resolve("a"), "a").start();
        LoopbackNode second = new LoopbackNode(dir.resolve("b"), "b").start();
        LoopbackNode worker = new LoopbackNode(dir.resolve("c"), "c").start()) {
      first.init(false);
      SSLContext anna = add(first, "anna", "swarm.example.org");
      // From here on, joining nodes see the server certificate with the added names.
      second.join(first, Role.MANAGER);
      worker.join(first, Role.WORKER);
      for (LoopbackNode manager : List.of(first, second)) {
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .until(() -> ping(anna, manager, "127.0.0.1"), answer -> answer.endsWith("OK"));
        assertThat(ping(anna, manager, "swarm.example.org")).endsWith("OK");
        assertThatThrownBy(() -> ping(anna, manager, "other.example.org"))
            .hasMessageContaining("No subject alternative");
      }
      for (String host : List.of("127.0.0.1", "swarm.example.org")) {
        assertThatThrownBy(() -> ping(anna, worker, host))
            .hasMessageContaining("No subject alternative");
      }
      // An older version's cluster port knows only nodes, and does not take a client for one.
      assertThatThrownBy(() -> ping(anna, worker, "swarm-worker"))
          .isInstanceOf(IOException.class)
          .hasMessageNotContaining("No subject alternative");

      try (SSLSocket standing = connect(anna, second, "127.0.0.1")) {
        standing.getOutputStream().write("GET /_ping HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
        assertThat(standing.getInputStream().readNBytes(12)).asString().endsWith("200");
        first.current().submit(ClientCommands.revoke("anna"));
        assertThatThrownBy(standing.getInputStream()::readAllBytes)
            .as("a plain end would pass for the whole of a stream")
            .isInstanceOf(SocketException.class);
      }
      assertThat(ping(anna, first, "127.0.0.1")).contains(" 403 ", "was revoked");
      assertThat(ping(anna, second, "127.0.0.1")).contains(" 403 ", "was revoked");

      for (String host : List.of("*.example.org", "a:1", "10.0.0.0/8", "1.2.3.256", "")) {
        assertThatThrownBy(() -> add(first, "bob", host)).hasMessageContaining("invalid Hosts");
      }
      assertThatThrownBy(() ->
              first
                  .clients()
                  .add(
                      new ClientRequest(
                          "bob", "AAAA", Optional.empty(), List.of(), Optional.empty()),
                      Optional.empty(),
                      first.current()))
          .hasMessageContaining("invalid PublicKey");
      assertThat(first.clients().list(first.current())).extracting("name").containsExactly("anna");
    }
  }

  private static SSLContext add(LoopbackNode leader, String name, String host) throws Exception {
    return add(leader, name, host, Optional.empty());
  }

  static SSLContext add(LoopbackNode leader, String name, String host, Optional<String> stack)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    String key = Base64.getEncoder().encodeToString(pair.getPublic().getEncoded());
    ClientGrant grant =
        leader
            .clients()
            .add(
                new ClientRequest(name, key, Optional.empty(), List.of(host), Optional.empty()),
                stack,
                leader.current());
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("ca", certificate(grant.trustRoot()));
    store.setKeyEntry(
        "own",
        pair.getPrivate(),
        new char[0],
        new Certificate[] {certificate(grant.certificate())});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static Certificate certificate(String pem) throws GeneralSecurityException {
    return RootCertificate.parse(pem).certificate();
  }

  /** Dials the node on loopback, and expects it to have that name. */
  private static SSLSocket connect(SSLContext client, LoopbackNode node, String name)
      throws IOException {
    int port = Addressing.port(node.clusterAddress());
    SSLSocket socket =
        (SSLSocket)
            client.getSocketFactory().createSocket(new Socket("127.0.0.1", port), name, port, true);
    SSLParameters checking = socket.getSSLParameters();
    checking.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(checking);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static String ping(SSLContext client, LoopbackNode node, String name) throws IOException {
    try (SSLSocket socket = connect(client, node, name)) {
      socket
          .getOutputStream()
          .write("GET /_ping HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
