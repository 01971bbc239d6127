package dev.waggle.manager.app.membership;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.access.Certificates.Worth;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.cluster.ClusterCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExpiredCertificatesTest {
  private static final ClusterId CLUSTER = new ClusterId(Clusters.id("c"));

  private final CertificateAuthority authority =
      CertificateAuthority.create(InstantSource.system());
  private final ExpiredCertificates known = new ExpiredCertificates();
  private ClusterState state = clusterWith(aManager(), node("w1"));

  private static Clusters.Part aManager() {
    Node node = node("m1").build();
    return () -> Stream.of(node.withBookkeeping(node.bookkeeping().withObservedRole(Role.MANAGER)));
  }

  private static Identity manager(String name) {
    return new Identity(nodeId(name), Role.MANAGER, CLUSTER);
  }

  private X509Certificate issued(NodeId to) throws GeneralSecurityException {
    String pem =
        authority.sign(
            NodeKey.generate().request(), new Identity(to, Role.MANAGER, CLUSTER), Duration.ZERO);
    TestContext context = at(1);
    Draft draft = new Draft(state);
    Optional<String> before =
        state.nodes().get(to).flatMap(node -> node.bookkeeping().certificatePem());
    ClusterCommands.renewed(
            to, IssuedCertificates.add(pem, before, Optional.empty()), Optional.empty())
        .decide(draft, context)
        .orThrow();
    state = Clusters.committed(draft, context);
    known.told(state);
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
  }

  @Test
  void a_key_counts_for_the_node_that_it_was_issued_to() throws Exception {
    X509Certificate shown = issued(nodeId("m1"));

    assertThat(known.worth(shown)).isEqualTo(Worth.ENDED);
    assertThat(known.areOfManager(manager("m1"), shown.getPublicKey())).isTrue();
    issued(nodeId("m1"));
    assertThat(known.worth(shown)).as("the one before").isEqualTo(Worth.ENDED);
    issued(nodeId("m1"));
    assertThat(known.worth(shown)).as("an earlier one").isEqualTo(Worth.FORGOTTEN);
    assertThat(known.areOfManager(manager("m1"), shown.getPublicKey())).isFalse();
  }

  @Test
  void who_finds_its_own_not_valid_either_leaves_it_to_the_state() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));
    Instant aYearAhead = Instant.now().plus(Duration.ofDays(365));

    assertThat(known.worth(shown, aYearAhead, () -> true)).isEqualTo(Worth.ENDED);
    assertThat(known.worth(shown, aYearAhead, () -> false)).isEqualTo(Worth.VALID);
    assertThat(known.worth(shown, Instant.EPOCH, () -> false)).isEqualTo(Worth.VALID);
    known.told(clusterWith(aManager()));
    assertThat(known.worth(shown, aYearAhead, () -> false)).isEqualTo(Worth.FORGOTTEN);
  }

  /** It may get the certificate of a worker, and stays out of the log. */
  @Test
  void who_is_no_manager_any_more_is_none_by_an_old_certificate() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));

    assertThat(known.worth(shown)).isEqualTo(Worth.ENDED);
    assertThat(known.areOfManager(manager("w1"), shown.getPublicKey())).isFalse();
  }

  @Test
  void a_node_that_was_removed_has_none() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));
    known.told(clusterWith(aManager()));

    assertThat(known.worth(shown)).isEqualTo(Worth.FORGOTTEN);
  }
}
