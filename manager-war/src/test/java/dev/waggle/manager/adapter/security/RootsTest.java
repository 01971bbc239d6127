package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.RootRotator;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.CaConfig;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RootsTest {
  private final RotatingSwarm swarm = new RotatingSwarm();

  private static KeyPair pair(String algorithm, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  private CaConfig own(KeyPair pair, String issuer, boolean authority, int days) throws Exception {
    var made =
        new JcaX509v3CertificateBuilder(
                new X500Name(issuer),
                BigInteger.ONE,
                Date.from(Swarm.NOW.minus(Duration.ofDays(9))),
                Date.from(Swarm.NOW.plus(Duration.ofDays(days))),
                new X500Name("CN=ours"),
                pair.getPublic())
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority))
            .addExtension(
                Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(new byte[] {1, 2}))
            .build(Keys.signer(pair.getPrivate()));
    return swarm.bringing(
        Pem.certificate(new JcaX509CertificateConverter().getCertificate(made)),
        Pem.privateKey(pair.getPrivate()));
  }

  private String refused(CaConfig asked) {
    return swarm.runner.refused(() -> swarm.update(asked));
  }

  private void report(Optional<String> trust) {
    swarm.runner.done(
        new Dispatcher(RotatingSwarm.FOUNDER)
            .open(RotatingSwarm.hello(RotatingSwarm.FOUNDER, trust), "a"));
    swarm.decide();
  }

  private void follow() throws Exception {
    for (int step = 1; step <= 3; step++) {
      report(Optional.of(swarm.issue(RotatingSwarm.FOUNDER).trustMark()));
    }
  }

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,384"})
  void a_root_that_is_brought_along_becomes_the_swarms_once(String algorithm, int bits)
      throws Exception {
    Cluster before = swarm.cluster();
    CaConfig asked = own(pair(algorithm, bits), "CN=ours", true, 30);
    swarm.runner.done(swarm.update(asked));
    assertThat(swarm.cluster().rootRotationInProgress()).isTrue();
    assertThat(swarm.cluster().joinTokens()).isEqualTo(before.joinTokens());
    assertThat(swarm.cluster().tlsInfo().trustRoot()).isEqualTo(before.tlsInfo().trustRoot());
    assertThat(new String(EngineJson.api().toJsonBytes(swarm.cluster()), StandardCharsets.UTF_8))
        .doesNotContain("PRIVATE");

    follow();
    swarm.runner.done(swarm.update(asked));

    assertThat(swarm.cluster().rootRotationInProgress()).isFalse();
    assertThat(swarm.cluster().tlsInfo().trustRoot()).isEqualTo(asked.signingCaCert());
    assertThat(swarm.cluster().joinTokens()).isNotEqualTo(before.joinTokens());
    assertThat(asked.signingCaCert()).contains(RotatingSwarm.ROOTS.initialRoot(asked).certPem());
  }

  @ParameterizedTest
  @CsvSource({
    "RSA,1024,CN=ours,true,30,2048 bits",
    "EC,256,CN=above,true,30,not self-signed",
    "EC,256,CN=ours,false,30,CA:TRUE",
    "EC,256,CN=ours,true,-1,valid only from"
  })
  void what_is_no_good_root_is_refused(
      String algorithm, int bits, String issuer, boolean authority, int days, String why)
      throws Exception {
    assertThat(refused(own(pair(algorithm, bits), issuer, authority, days)))
        .contains("InvalidArgument", why);
  }

  @Test
  void texts_that_do_not_fit_are_refused() throws Exception {
    String other = new Swarm().authority.root().pem();
    Cluster.Bookkeeping kept = swarm.cluster().bookkeeping();
    String key = kept.caKeyPem();
    KeyPair same =
        new KeyPair(
            Pem.certificates(kept.caCertPem()).getFirst().getPublicKey(), Pem.privateKey(key));

    assertThat(refused(swarm.bringing("hello", key))).contains("could not parse", "with a subject");
    assertThat(refused(swarm.bringing(other + other, key))).contains("multiple certificates");
    assertThat(refused(swarm.bringing(other, ""))).contains("needs its key");
    assertThat(refused(swarm.bringing(other, "hello"))).contains("no PEM private key");
    assertThat(refused(swarm.bringing(other, key))).contains("does not match the root certificate");
    assertThat(refused(own(same, "CN=ours", true, 30))).contains("identical key");
  }

  @Test
  void the_present_root_without_its_key_takes_a_rotation_back() throws Exception {
    Cluster before = swarm.cluster();
    swarm.runner.done(swarm.update(swarm.forced()));
    swarm.runner.done(swarm.update(swarm.bringing(before.bookkeeping().caCertPem(), "")));
    follow();

    assertThat(swarm.cluster().rootRotationInProgress()).isFalse();
    assertThat(swarm.cluster().tlsInfo()).isEqualTo(before.tlsInfo());
    assertThat(swarm.cluster().joinTokens()).isEqualTo(before.joinTokens());
  }

  @Test
  void a_node_that_is_away_is_named_and_waited_for_until_it_is_removed() throws Exception {
    NodeId away = Clusters.nodeId("away");
    swarm.runner.done(ClusterCommands.admit(RotatingSwarm.joining(away)));
    swarm.runner.done(swarm.update(swarm.forced()));
    follow();
    assertThat(RootRotator.warning(swarm.runner.state(), swarm.cluster().updatedAt()).orElseThrow())
        .contains("waits for " + away.value() + ".");

    swarm.runner.done((draft, _) -> {
      draft.remove(draft.state().nodes().get(away).orElseThrow());
      return Verdict.accepted(away);
    });
    follow();
    assertThat(swarm.cluster().rootRotationInProgress()).isFalse();
  }

  @Test
  void a_node_that_seems_ready_is_named_when_a_step_takes_long() {
    report(Optional.of(swarm.cluster().bookkeeping().trustMark()));
    swarm.runner.done(swarm.update(swarm.forced()));
    Instant begun = swarm.cluster().updatedAt();

    assertThat(RootRotator.warning(swarm.runner.state(), begun)).isEmpty();
    assertThat(RootRotator.warning(swarm.runner.state(), begun.plusSeconds(31))).isPresent();
  }
}
