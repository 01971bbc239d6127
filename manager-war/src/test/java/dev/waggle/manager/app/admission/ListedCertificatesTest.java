package dev.waggle.manager.app.admission;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.access.Certificates.CertificateStatus;
import dev.waggle.manager.adapter.gate.access.Certificates.Listing;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.membership.cluster.LateRenewal;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListedCertificatesTest {
  private static final ClusterId CLUSTER = new ClusterId(Clusters.id("c"));

  private static final NodeId M1 = nodeId("m1");

  private Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(() -> now);
  private final ListedCertificates known = new ListedCertificates();
  private ClusterState state = clusterWith(Clusters.cluster(), aManager(), node("w1"));

  private static Clusters.Part aManager() {
    Node node = node("m1").build();
    return () -> Stream.of(node.withBookkeeping(node.bookkeeping().withObservedRole(Role.MANAGER)));
  }

  private static Identity manager(String name) {
    return new Identity(nodeId(name), Role.MANAGER, CLUSTER);
  }

  private String signed(NodeId to) throws GeneralSecurityException {
    return authority.sign(
        NodeKey.generate().request(), new Identity(to, Role.MANAGER, CLUSTER), Duration.ZERO);
  }

  /** Returns a valid but unlisted certificate, as from a missed renewal or a stolen CA key. */
  private X509Certificate unknown(NodeId to) throws GeneralSecurityException {
    return IssuedCertificates.of(signed(to)).newest().orElseThrow();
  }

  private X509Certificate issued(NodeId to) throws GeneralSecurityException {
    return renewed(to, Optional.empty());
  }

  private X509Certificate renewed(NodeId to, Optional<X509Certificate> held)
      throws GeneralSecurityException {
    String pem = signed(to);
    write(draft ->
        LeaderCertificates.recordRenewal(to, pem, held, _ -> false, Optional.empty())
            .decide(draft, at(1))
            .orThrow());
    return IssuedCertificates.of(pem).newest().orElseThrow();
  }

  private void write(Consumer<Draft> change) {
    Draft draft = new Draft(state);
    change.accept(draft);
    state = Clusters.committed(draft, at(1));
    known.update(state);
  }

  @Test
  void a_valid_certificate_counts_and_renews_only_with_one_of_the_last_two_keys() throws Exception {
    X509Certificate first = issued(M1);
    X509Certificate second = renewed(M1, Optional.of(first));
    assertThat(known.listing(first)).as("the answer may be lost").isEqualTo(Listing.LISTED);
    renewed(M1, Optional.of(second));

    for (X509Certificate other : List.of(first, unknown(M1))) {
      assertThat(known.listing(other)).isEqualTo(Listing.OTHER_KEY);
      assertThat(known.refusesOnRaftPort(other, true)).isTrue();
      assertThatThrownBy(() -> renewed(M1, Optional.of(other)))
          .hasMessageContaining("does not list this node's key");
    }
    assertThat(known.listing(unknown(nodeId("gone")))).isEqualTo(Listing.NO_NODE);
  }

  @Test
  void without_a_leader_the_log_is_open_to_newer_keys_and_not_to_older_ones() throws Exception {
    X509Certificate old = issued(M1);
    now = now.plus(Duration.ofDays(2));
    issued(M1);
    issued(M1);
    now = now.minus(Duration.ofHours(1)); // the next leader's clock is behind

    assertThat(known.refusesOnRaftPort(unknown(M1), false)).isFalse();
    assertThat(known.refusesOnRaftPort(old, false)).isTrue();
  }

  @Test
  void a_swarm_that_was_recreated_from_a_backup_takes_a_newer_key_until_the_next_renewal()
      throws Exception {
    X509Certificate old = issued(M1);
    now = now.plus(Duration.ofDays(2));
    issued(M1);
    issued(M1);
    X509Certificate missed = unknown(M1);
    Cluster swarm = state.cluster().orElseThrow();
    write(draft -> draft.put(swarm.withBookkeeping(swarm.bookkeeping().withEpoch(2))));
    assertThat(known.listing(missed)).isEqualTo(Listing.LISTED);
    assertThat(known.listing(old)).isEqualTo(Listing.OTHER_KEY);

    renewed(M1, Optional.of(missed));
    assertThat(known.listing(missed)).isEqualTo(Listing.LISTED);
    assertThat(known.listing(unknown(M1))).isEqualTo(Listing.OTHER_KEY);
  }

  @Test
  void of_an_older_leader_only_a_list_with_the_former_key_is_complete() throws Exception {
    X509Certificate held = unknown(M1);
    now = now.plus(Duration.ofDays(50));
    Node node = state.nodes().get(M1).orElseThrow();
    String one = signed(M1);
    write(draft -> draft.put(node.withBookkeeping(node.bookkeeping().withCertificatePem(one))));
    assertThat(known.listing(held)).isEqualTo(Listing.LISTED);

    String two = signed(M1) + one;
    write(draft -> draft.put(node.withBookkeeping(node.bookkeeping().withCertificatePem(two))));
    assertThat(known.listing(unknown(M1))).isEqualTo(Listing.OTHER_KEY);
  }

  @Test
  void a_key_counts_for_the_node_that_it_was_issued_to() throws Exception {
    X509Certificate shown = issued(nodeId("m1"));

    assertThat(known.classify(shown)).isEqualTo(CertificateStatus.RENEWABLE);
    assertThat(known.isManagerKey(manager("m1"), shown.getPublicKey())).isTrue();
    issued(nodeId("m1"));
    assertThat(known.classify(shown)).as("the one before").isEqualTo(CertificateStatus.RENEWABLE);
    issued(nodeId("m1"));
    assertThat(known.classify(shown))
        .as("an earlier one")
        .isEqualTo(CertificateStatus.NOT_RENEWABLE);
    assertThat(known.isManagerKey(manager("m1"), shown.getPublicKey())).isFalse();
  }

  @Test
  void who_finds_its_own_not_valid_either_leaves_it_to_the_state() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));
    Instant aYearAhead = Instant.now().plus(Duration.ofDays(365));

    assertThat(known.classify(shown, aYearAhead, () -> true))
        .isEqualTo(CertificateStatus.RENEWABLE);
    assertThat(known.classify(shown, aYearAhead, () -> false)).isEqualTo(CertificateStatus.VALID);
    assertThat(known.classify(shown, Instant.EPOCH, () -> false))
        .isEqualTo(CertificateStatus.VALID);
    known.update(clusterWith(aManager()));
    assertThat(known.classify(shown, aYearAhead, () -> false))
        .isEqualTo(CertificateStatus.NOT_RENEWABLE);
  }

  /** A former manager may renew as a worker, but cannot join the Raft group. */
  @Test
  void who_is_no_manager_any_more_is_none_by_an_old_certificate() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));

    assertThat(known.classify(shown)).isEqualTo(CertificateStatus.RENEWABLE);
    assertThat(known.isManagerKey(manager("w1"), shown.getPublicKey())).isFalse();
  }

  @Test
  void a_node_that_was_removed_has_none() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));
    known.update(clusterWith(aManager()));

    assertThat(known.classify(shown)).isEqualTo(CertificateStatus.NOT_RENEWABLE);
  }

  @Test
  void listeners_hear_of_the_first_state_and_of_removals_only() {
    AtomicInteger calls = new AtomicInteger();
    Runnable unsubscribe = known.onRemoval(calls::incrementAndGet);
    known.update(state);
    known.update(clusterWith(Clusters.cluster(), aManager(), node("w1"), node("w2")));
    assertThat(calls).hasValue(1);

    known.update(clusterWith(Clusters.cluster(), aManager(), node("w2"), node("w3")));
    assertThat(calls).hasValue(2);

    unsubscribe.run();
    known.update(state);
    assertThat(calls).hasValue(2);
  }

  @Test
  void a_ca_that_is_away_lets_in_no_node_that_is_too_late_or_removed() throws Exception {
    X509Certificate shown = issued(nodeId("w1"));
    Instant later = now.plus(Duration.ofDays(31));
    write(draft -> LateRenewal.recordExpired(Set.of(nodeId("w1"))).decide(draft, at(1)).orThrow());
    assertThat(known.classifyWithoutCa(shown, later)).isEqualTo(CertificateStatus.VALID);

    known.update(Clusters.committed(new Draft(state), at(Duration.ofDays(31).toMillis())));
    assertThat(known.classifyWithoutCa(shown, later)).isEqualTo(CertificateStatus.RENEWABLE);

    known.update(clusterWith(aManager()));
    assertThat(known.classifyWithoutCa(shown, later)).isEqualTo(CertificateStatus.NOT_RENEWABLE);
  }
}
