package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ExternalCa;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalRootsTest {
  private static final Identity WHO = new Identity(Swarm.NODE, Role.MANAGER, Swarm.CLUSTER);

  @AutoClose private final FakeCfssl ca;
  private final RotatingSwarm swarm = new RotatingSwarm();

  ExternalRootsTest() throws Exception {
    ca = new FakeCfssl();
  }

  private static CaConfig with(CaConfig settings, String url, String root) {
    List<ExternalCa> all = new ArrayList<>(settings.externalCas().orElse(List.of()));
    all.add(
        new ExternalCa(
            Optional.of("cfssl"),
            Optional.of(url),
            Optional.empty(),
            Optional.of(root),
            Extra.NONE));
    return settings.withExternalCas(Optional.of(all));
  }

  private CaConfig to(FakeCfssl next) {
    return with(
        swarm.bringing(next.pem(), ""), next.url(), "text\n" + next.pem().replace("\n", "\r\n"));
  }

  private String refused(CaConfig asked) {
    return swarm.runner.refused(() -> swarm.update(asked));
  }

  private NodeCertificate issue() throws GeneralSecurityException {
    Cluster.Bookkeeping kept = swarm.cluster().bookkeeping();
    NodeKey key = NodeKey.generate();
    String signed =
        RotatingSwarm.ROOTS.signFirstManager(
            ExternalRoot.of(kept.signerCertPem(), swarm.cluster()),
            kept.signerKeyPem(),
            key,
            WHO,
            Duration.ofDays(90));
    return NodeCertificate.of(key.pem(), signed + kept.intermediates(), kept.caCertPem());
  }

  /** Rotates the root, and checks that nodes at consecutive steps trust each other. */
  private void rotate(CaConfig asked) throws GeneralSecurityException {
    NodeCertificate before = issue();
    swarm.runner.done(swarm.update(asked));
    for (int step = 1; step <= 3; step++) {
      NodeCertificate now = issue();
      assertThat(before.root().isRootOf(now.chain()) && now.root().isRootOf(before.chain()))
          .isTrue();
      before = now;
      swarm.runner.done(
          new Dispatcher(RotatingSwarm.FOUNDER)
              .open(
                  RotatingSwarm.hello(
                      RotatingSwarm.FOUNDER,
                      Optional.of(swarm.cluster().bookkeeping().trustMark())),
                  "a"));
      swarm.decide();
    }
    assertThat(swarm.cluster().rootRotationInProgress()).isFalse();
  }

  @Test
  void a_swarm_rotates_to_an_external_ca_and_back() throws Exception {
    rotate(to(ca));
    assertThat(swarm.cluster().bookkeeping().caKeyPem()).isEmpty();
    rotate(with(swarm.forced(), ca.url(), ""));
    assertThat(ExternalRoot.ofNodes(swarm.cluster())).isEmpty();
  }

  @Test
  void no_rotation_begins_that_the_ca_cannot_carry() throws Exception {
    ca.twist = draft -> draft.isCa = true;
    assertThat(refused(to(ca))).contains("the desired CA certificate", "is a CA certificate");
    ca.twist = draft -> draft.isCa = false;
    rotate(to(ca));
    assertThat(refused(swarm.forced())).contains("Internal", "no CA certificate", "profile");
    ca.twist = draft -> draft.lifetime = Duration.ofDays(1);
    assertThat(refused(swarm.forced())).contains("expires within");
    try (FakeCfssl other = new FakeCfssl()) {
      assertThat(refused(to(other))).contains("from one external CA to a different");
    }
  }

  @Test
  void a_root_without_a_key_keeps_its_ca_but_other_updates_need_none() throws Exception {
    swarm.runner.done(swarm.update(to(ca)));
    assertThat(refused(CaConfig.DEFAULT)).contains("the next CA certificate");
    rotate(to(ca));
    ca.close();
    assertThat(refused(CaConfig.DEFAULT)).contains("the current CA certificate");
    swarm.runner.done(swarm.update(swarm.settings()));
  }

  @Test
  void the_key_comes_and_goes_without_a_rotation() throws Exception {
    rotate(to(ca));
    swarm.runner.done(swarm.update(swarm.bringing(ca.pem(), ca.authority.keyPem())));
    assertThat(swarm.cluster().bookkeeping().caKeyPem()).isNotEmpty();
    swarm.runner.done(swarm.update(to(ca)));
    assertThat(swarm.cluster().bookkeeping().caKeyPem()).isEmpty();
    assertThat(swarm.cluster().rootRotationInProgress()).isFalse();
  }

  @Test
  void a_new_swarm_may_have_no_key() {
    NewCluster.Authority first = RotatingSwarm.ROOTS.initialRoot(to(ca));
    assertThat(List.of(first.certPem(), first.keyPem())).containsExactly(ca.pem(), "");
  }

  @Test
  void no_secret_gets_into_the_settings() {
    assertThat(refused(with(CaConfig.DEFAULT, ca.url().replace("//", "//a:hush@"), "")))
        .contains("invalid URL")
        .doesNotContain("hush");
    assertThat(refused(with(CaConfig.DEFAULT, ca.url(), ca.pem() + ca.authority.keyPem())))
        .contains("remove the private key");
  }

  @Test
  void a_manager_has_its_host_names_after_a_restart_without_the_ca(@TempDir Path dir)
      throws Exception {
    rotate(to(ca));
    NodeCertificate own = issue();
    for (int start = 0; start < 2; start++) {
      NamedCertificate named = new NamedCertificate(RotatingSwarm.SIGNER, dir, Swarm.CLOCK);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(
                      named
                          .of(swarm.cluster(), own, List.of("m1.test", "::1"))
                          .chain()
                          .getFirst()
                          .getSubjectAlternativeNames())
                  .contains(List.of(2, "m1.test")));
      ca.twist = draft -> draft.instead = "away";
    }
  }
}
