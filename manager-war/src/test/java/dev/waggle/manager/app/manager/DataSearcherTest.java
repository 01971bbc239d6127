package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.node.NodeProof;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.FormerNode;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataSearcherTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final DataReport NOTHING =
      new DataReport("s", List.of(), List.of(), List.of(), Map.of());

  private final AtomicInteger asked = new AtomicInteger();
  private final List<Command<?>> submitted = new CopyOnWriteArrayList<>();
  private volatile Optional<ClusterState> leading = withUnusedPin("old");

  private static Optional<ClusterState> withUnusedPin(String volume) {
    Node node = Clusters.node("n").label("dev.waggle.volume." + volume, "here").build();
    Node current =
        node.withBookkeeping(
            node.bookkeeping().withReadsFormat(OptionalLong.of(Feature.LOCAL_DATA.format())));
    return Optional.of(Clusters.clusterWith(() -> Stream.of(current)));
  }

  private DataSearcher searcher(Duration period, Runnable whileAsking) {
    NodeDisks disks =
        (nodes, query) -> {
          asked.incrementAndGet();
          whileAsking.run();
          return new Inventory(Map.of(Clusters.nodeId("n"), NOTHING), Map.of());
        };
    return new DataSearcher(() -> leading, submitted::add, disks, DataSearch::ofUnusedPins, period);
  }

  @Test
  void a_change_of_the_state_asks_a_new_question_at_once() {
    try (DataSearcher searcher = searcher(NEVER, () -> {})) {
      searcher.start();
      await().until(() -> submitted.size() == 1);
      leading = withUnusedPin("other");
      searcher.wake();
      await().until(() -> submitted.size() == 2);
    }
  }

  @Test
  void the_same_question_waits_for_the_period() {
    DataSearcher searcher = searcher(NEVER, () -> {});
    searcher.search();
    searcher.search();
    assertThat(asked).hasValue(1);
  }

  @Test
  void a_search_that_throws_is_repeated() {
    try (DataSearcher searcher =
        searcher(Duration.ZERO, () -> assertThat(asked).hasValueGreaterThan(1))) {
      searcher.start();
      await().until(() -> !submitted.isEmpty());
    }
  }

  @Test
  void only_a_proof_by_the_key_of_a_lost_node_gets_its_pin() throws GeneralSecurityException {
    Node lost = Clusters.node("lost").label("dev.waggle.volume.db", "here").down().build();
    NodeKey key = NodeKey.generate();
    String certificate =
        CertificateAuthority.create(InstantSource.system())
            .sign(
                key.request(),
                new Identity(lost.id(), Role.WORKER, Clusters.cluster().build().id()),
                Duration.ofDays(1));
    Node known = lost.withBookkeeping(lost.bookkeeping().withCertificatePem(certificate));
    Node joined = leading.orElseThrow().nodes().get(Clusters.nodeId("n")).orElseThrow();
    leading = Optional.of(Clusters.clusterWith(() -> Stream.of(known, joined)));

    claim(lost.id(), "not base64!");
    claim(lost.id(), proof(lost.id(), NodeKey.generate()));
    claim(lost.id(), proof(joined.id(), key));
    assertThat(submitted).isEmpty();

    claim(lost.id(), proof(lost.id(), key));
    assertThat(submitted).hasSize(1);
  }

  private static String proof(NodeId node, NodeKey key) throws GeneralSecurityException {
    byte[] encoded = Base64.getMimeDecoder().decode(key.pem().replaceAll("-----[A-Z ]+-----", ""));
    return NodeProof.sign(
        node, KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded)));
  }

  private void claim(NodeId node, String proof) {
    FormerNode former =
        new FormerNode(node, List.of(proof), Clusters.WALL_CLOCK, List.of("db"), List.of());
    Inventory answer =
        new Inventory(
            Map.of(Clusters.nodeId("n"), NOTHING.withFormerNodes(List.of(former))), Map.of());
    new DataSearcher(
            () -> leading, submitted::add, (nodes, query) -> answer, DataSearch::ofLostNodes, NEVER)
        .search();
  }

  @Test
  void a_former_leader_neither_concludes_nor_asks() {
    DataSearcher searcher = searcher(Duration.ZERO, () -> leading = Optional.empty());
    searcher.search();
    searcher.search();
    assertThat(asked).hasValue(1);
    assertThat(submitted).isEmpty();
  }
}
