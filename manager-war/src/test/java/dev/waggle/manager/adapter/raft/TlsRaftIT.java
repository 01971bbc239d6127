package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.raft.RecordingMachine;
import dev.waggle.testing.FreePorts;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that Raft connections require mutual TLS 1.3. */
class TlsRaftIT {
  @TempDir private Path dir;

  @Test
  void members_with_certificates_form_a_group_and_others_stay_out() throws Exception {
    SSLContext ours = context();
    try (RealGroup group = new RealGroup(dir, RaftTuning.DEFAULT).withTls(ours)) {
      RealGroup.Member a = group.init("a.1");
      group.learn("b.1");
      group.promote("b.1");
      group.write(10);
      group.awaitAgreement();
      a.group().suspectOnBrokenConnection(false);
      a.group().reconnect();
      group.write(10);
      group.awaitAgreement();
      RaftConfig plain =
          RaftConfigs.alone(dir.resolve("x"), "x.1", FreePorts.address(), a.config.group())
              .withVoters(List.of("a.1", "b.1"))
              .withManagers(List.of(a.config.bind()));
      refused(plain);
      refused(plain.withTls(Optional.of(context())));
      group.write(1);
      assertThat(a.group().status().reachable()).containsExactlyInAnyOrder("a.1", "b.1");
    }
  }

  /** The kernel still accepts connections for a frozen process, which never responds. */
  @Test
  void a_frozen_manager_and_unauthenticated_clients_who_trickle_keep_no_other_out()
      throws Exception {
    try (RealGroup group = new RealGroup(dir, RaftTuning.DEFAULT).withTls(context())) {
      InetSocketAddress leader = group.init("a.1").config.bind();
      for (String id : List.of("b.1", "c.1")) {
        group.learn(id);
        group.promote(id);
      }
      group.write(5);
      RealGroup.Member c = group.members.get("c.1");
      group.kill(c);
      try (ServerSocket frozen = new ServerSocket();
          Trickle one = new Trickle(leader);
          Trickle two = new Trickle(leader)) {
        frozen.setReuseAddress(true);
        frozen.bind(c.config.bind());
        group.stop(group.members.get("b.1"));
        group.start("b.1");
        group.write(5);
        group.awaitAgreement();
        assertThat(List.of(one, two)).allMatch(Trickle::hasSpoken);
      }
    }
  }

  private static void refused(RaftConfig foreignConfig) {
    assertThatThrownBy(
            () -> RaftGroup.open(foreignConfig, RealGroup.CIPHER, new RecordingMachine()))
        .isInstanceOf(RaftStartException.class);
  }

  /** A context that trusts only its own, fresh certificate. */
  static SSLContext context() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair keys = generator.generateKeyPair();
    X509Certificate certificate = selfSigned(keys);
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("key", keys.getPrivate(), new char[0], new X509Certificate[] {certificate});
    store.setCertificateEntry("ca", certificate);
    KeyManagerFactory shown =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    shown.init(store, new char[0]);
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(shown.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }

  private static X509Certificate selfSigned(KeyPair keys) throws Exception {
    X500Principal name = new X500Principal("CN=test, OU=swarm-manager");
    Instant now = Instant.now();
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    name,
                    BigInteger.ONE,
                    Date.from(now.minus(Duration.ofDays(1))),
                    Date.from(now.plus(Duration.ofDays(1))),
                    name,
                    keys.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
  }
}
