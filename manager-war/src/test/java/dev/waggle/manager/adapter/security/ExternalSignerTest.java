package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.Role;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ExternalSignerTest {
  private static final Identity WHO = new Identity(Swarm.NODE, Role.WORKER, Swarm.CLUSTER);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @AutoClose private final FakeCfssl ca;
  private final ExternalSigner signer = signer(TIMEOUT);
  private final NodeKey key = NodeKey.generate();

  ExternalSignerTest() throws Exception {
    ca = new FakeCfssl();
  }

  private static ExternalSigner signer(Duration limit) {
    return new ExternalSigner(new Cfssl(Optional::empty, limit), Swarm.CLOCK);
  }

  private String sign(ExternalRoot root) throws GeneralSecurityException {
    return signer.signForNode(root, CaOrder.node(key.request(), WHO), Swarm.CLUSTER);
  }

  private void refused(String why, FakeCfssl.Twist twist) {
    ca.twist = twist;
    assertThatThrownBy(() -> sign(ca.root()))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(why)
        .hasMessageNotContaining("hidden");
  }

  @Test
  void only_what_was_ordered_is_taken() {
    refused("another key", draft -> draft.key = NodeKey.newPair().getPublic());
    refused("another subject", draft -> draft.subject = draft.subject.replace("worker", "manager"));
    refused("another subject", draft -> draft.subject += "x");
    refused("another subject", draft -> draft.subject += ",O=other");
    refused("does not verify", draft -> draft.issuer = new Swarm().authority);
    refused("is a CA certificate", draft -> draft.isCa = true);
    refused("usages", draft -> draft.uses = draft.uses.subList(0, 1));
    refused("lacks the host", draft -> draft.hosts = List.of("other"));
    refused("compare the clocks", draft -> draft.lifetime = Duration.ofSeconds(1));
  }

  @Test
  void nonsense_gives_a_reason() {
    for (String text : List.of("<html>", "null", "[]", " ", "{\"success\":true,\"result\":7}")) {
      refused("is not that of", draft -> draft.instead = text);
    }
    refused("no PEM", draft -> draft.instead = "{\"success\":true,\"result\":{}}");
    refused(
        "refuses: no way",
        draft -> draft.instead = "{\"result\":null,\"errors\":[{\"message\":\"no\\nway\"}]}");
    refused("bytes", draft -> draft.instead = "x".repeat(300_000));
  }

  @Test
  void a_node_cannot_pass_names_to_the_ca() throws Exception {
    KeyPair pair = NodeKey.newPair();
    String request =
        Pem.request(
            new JcaPKCS10CertificationRequestBuilder(new X500Name("L=x"), pair.getPublic())
                .build(Keys.signer(pair.getPrivate())));
    assertThatThrownBy(() -> CaOrder.node(request, WHO)).hasMessageContaining("no subject");
  }

  @Test
  void a_server_of_another_root_is_not_asked_and_the_next_one_signs() throws Exception {
    try (FakeCfssl other = new FakeCfssl()) {
      ExternalRoot both = ca.root().withUrls(List.of(other.url(), ca.url()));
      assertThat(NodeCertificate.of(key.pem(), sign(both), ca.pem()).identity()).isEqualTo(WHO);
      assertThat(other.asked).hasValue(0);
      assertThat(signer.faults(both)).singleElement().asString().contains("not signed by the root");
      assertThat(signer.isUnavailable(both)).isFalse();
    }
  }

  @Test
  void a_probe_has_something_signed_only_to_see_that_a_fault_is_over() {
    signer.probe(ca.root(), Swarm.CLUSTER);
    assertThat(ca.asked).hasValue(0);
    refused("CA certificate", draft -> draft.isCa = true);
    signer.probe(ca.root(), Swarm.CLUSTER);
    assertThat(signer.isUnavailable(ca.root())).isTrue();
    ca.twist = _ -> {};
    signer.probe(ca.root(), Swarm.CLUSTER);
    assertThat(signer.isUnavailable(ca.root())).isFalse();
  }

  @Test
  void one_request_waits_for_a_ca_that_fails_and_none_for_ever() throws Exception {
    refused("CA certificate", draft -> draft.isCa = true);
    CountDownLatch back = new CountDownLatch(1);
    ca.twist = _ -> back.await();
    FutureTask<String> waiting = new FutureTask<>(() -> sign(ca.root()));
    try {
      new Thread(waiting).start();
      await().atMost(TIMEOUT).until(() -> ca.asked.get() == 2);
      assertThatThrownBy(() -> sign(ca.root())).hasMessageContaining("CA certificate");
      assertThatThrownBy(
              () -> signer(Duration.ofMillis(100)).sign(ca.root(), CaOrder.forProbe(Swarm.CLUSTER)))
          .hasMessageContaining("no answer within");
    } finally {
      back.countDown();
    }
    assertThat(waiting.get()).contains("CERTIFICATE");
  }

  @Test
  void a_short_certificate_is_renewed_within_its_life() throws Exception {
    ca.twist = draft -> draft.lifetime = Duration.ofMinutes(115);
    assertThat(
            NodeCertificate.of(key.pem(), sign(ca.root()), ca.pem())
                .validity("")
                .untilRenewal(Swarm.NOW, 0))
        .hasMinutes(55);
  }

  @Test
  void one_request_that_the_ca_refuses_does_not_make_it_away() {
    String refusal = "{\"errors\":[{\"message\":\"unreadable\"}]}";
    refused(
        "unreadable",
        draft -> draft.instead = draft.subject.contains(WHO.nodeId().value()) ? refusal : "");
    assertThat(signer.isUnavailable(ca.root())).isFalse();

    refused("unreadable", draft -> draft.instead = refusal);
    assertThat(signer.isUnavailable(ca.root())).isTrue();
  }

  @Test
  void neither_a_client_nor_a_node_can_pass_extensions_to_the_ca() throws Exception {
    KeyPair pair = NodeKey.newPair();
    Extension names =
        Extension.create(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(ClusterPortTls.name("localhost")));
    String request =
        Pem.request(
            new JcaPKCS10CertificationRequestBuilder(new X500Name(""), pair.getPublic())
                .addAttribute(
                    PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new Extensions(names))
                .build(Keys.signer(pair.getPrivate())));

    assertThatThrownBy(() -> CaOrder.node(request, WHO)).hasMessageContaining("no extensions");
    assertThatThrownBy(() -> CaOrder.client(request, pair.getPublic(), "ci", Swarm.CLUSTER))
        .hasMessageContaining("no extensions");
  }
}
