package dev.waggle.manager.adapter.gate.agents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.node.NodeProof;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import dev.waggle.protocol.data.FormerNode;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataRoundTest {
  private static final DataQuery QUERY =
      new DataQuery(List.of(""), List.of("/db"), List.of(), List.of());
  private static final List<HostPath> PATHS =
      List.of(new HostPath("/db", Content.EMPTY, "/db", "1", false));
  private static final byte[] FROZEN = new byte[0];
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final Set<NodeId> redialed = new HashSet<>();
  private final Set<NodeId> open = new HashSet<>();
  private int peak;
  private Optional<ClusterState> state = Optional.empty();

  private static Node node(String name) {
    return Clusters.node(name).build();
  }

  private static byte[] report(String volume, List<HostPath> paths) {
    return DataFrame.of(
        DataFrame.REPORT,
        EngineJson.log()
            .toJsonBytes(
                new DataReport(
                    "s",
                    List.of(new VolumeCopy(volume, false, false)),
                    paths,
                    List.of(),
                    Map.of())));
  }

  private Inventory ask(List<Node> nodes, byte[] answer, Duration timeout) {
    Inventory found =
        new DataRound(loop -> new Agents(loop, answer), QUERY, state).collect(nodes, timeout);
    assertThat(open).isEmpty();
    assertThat(found.reports().size() + found.silent().size()).isEqualTo(nodes.size());
    return found;
  }

  private String silence(byte[] answer) {
    return String.join("", ask(List.of(node("n")), answer, PATIENT).silent().values());
  }

  @Test
  void the_report_of_an_older_version_has_no_former_nodes() {
    byte[] json = "{\"Storage\":\"s\"}".getBytes(StandardCharsets.UTF_8);
    assertThat(
            DataReports.read(
                json, new DataQuery(List.of(), List.of(), List.of(), List.of()), state))
        .hasValueSatisfying(report -> assertThat(report.formerNodes()).isEmpty());
  }

  @Test
  void a_former_node_is_reported_only_with_a_proof_by_its_key() throws GeneralSecurityException {
    Node lost = Clusters.node("lost").down().build();
    NodeKey key = NodeKey.generate();
    String certificate =
        CertificateAuthority.create(InstantSource.system())
            .sign(
                key.request(),
                new Identity(lost.id(), Role.WORKER, Clusters.cluster().build().id()),
                Duration.ofDays(1));
    Node known = lost.withBookkeeping(lost.bookkeeping().withCertificatePem(certificate));
    state = Optional.of(Clusters.clusterWith(() -> Stream.of(known)));

    assertThat(claim(lost.id(), "not base64!")).isEmpty();
    assertThat(claim(lost.id(), proof(lost.id(), NodeKey.generate()))).isEmpty();
    assertThat(claim(lost.id(), proof(Clusters.nodeId("n"), key))).isEmpty();
    assertThat(claim(lost.id(), proof(lost.id(), key))).hasSize(1);

    state = Optional.empty();
    assertThat(claim(lost.id(), proof(lost.id(), key))).isEmpty();
  }

  private static String proof(NodeId node, NodeKey key) throws GeneralSecurityException {
    byte[] encoded = Base64.getMimeDecoder().decode(key.pem().replaceAll("-----[A-Z ]+-----", ""));
    return NodeProof.sign(
        node, KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded)));
  }

  private List<FormerNode> claim(NodeId node, String proof) {
    FormerNode former =
        new FormerNode(node, List.of(proof), Clusters.WALL_CLOCK, List.of("db"), List.of());
    DataReport report =
        new DataReport("s", List.of(), PATHS, List.of(), Map.of()).withFormerNodes(List.of(former));
    byte[] answer = DataFrame.of(DataFrame.REPORT, EngineJson.log().toJsonBytes(report));
    return ask(List.of(node("n")), answer, PATIENT)
        .reports()
        .get(Clusters.nodeId("n"))
        .formerNodes();
  }

  @Test
  void a_thousand_nodes_answer_through_a_bounded_number_of_calls() {
    List<Node> nodes = IntStream.range(0, 1000).mapToObj(i -> node("n" + i + "x")).toList();
    assertThat(ask(nodes, report("a\nb", PATHS), PATIENT).reports().values())
        .hasSize(1000)
        .allMatch(report -> report.volumes().getFirst().name().equals("a b"));
    assertThat(peak).isEqualTo(DataRound.MAX_CALLS);
  }

  @Test
  void a_down_node_is_not_called() {
    assertThat(
            ask(List.of(Clusters.node("a").down().build()), report("v", PATHS), PATIENT)
                .silent()
                .values())
        .containsExactly("is Down");
    assertThat(peak).isZero();
  }

  @Test
  void all_but_a_complete_report_is_silence() {
    assertThat(silence(Arrays.copyOf(report("v", PATHS), 40))).isEqualTo("does not answer");
    assertThat(silence(report("v", List.of()))).isEqualTo("does not answer");
    assertThat(silence(DataFrame.of(DataFrame.REPORT, "{}".getBytes(UTF_8))))
        .isEqualTo("does not answer");
    assertThat(silence(DataFrame.of(DataFrame.NO_ENGINE, new byte[0])))
        .isEqualTo("cannot reach its engine");
    assertThat(silence(report("v".repeat(DataFrame.MAX_BYTES), PATHS)))
        .isEqualTo("has too much to list");
    assertThat(ask(List.of(node("n")), FROZEN, Duration.ofMillis(50)).silent())
        .containsValue("does not answer");
  }

  /** Fake agents. The first call to each fails. The next gets the answer in two parts. */
  private final class Agents implements Calls {
    private final Executor loop;
    private final byte[] answer;

    Agents(Executor loop, byte[] answer) {
      this.loop = loop;
      this.answer = answer;
    }

    @Override
    public Optional<Calls.Call> call(NodeId node, Calls.Listener hearer) {
      if (redialed.add(node)) {
        return Optional.empty();
      }
      open.add(node);
      peak = Math.max(peak, open.size());
      return Optional.of(
          new Calls.Call() {
            private boolean sent;

            @Override
            public void send(byte[] bytes) {
              if (answer.length > 0) {
                loop.execute(() -> hearer.onData(Arrays.copyOf(answer, 2)));
              }
            }

            @Override
            public void read() {
              if (sent) {
                close();
                loop.execute(hearer::onClosed);
              } else {
                loop.execute(() -> hearer.onData(Arrays.copyOfRange(answer, 2, answer.length)));
              }
              sent = true;
            }

            @Override
            public void close() {
              open.remove(node);
            }
          });
    }

    @Override
    public boolean isRedialing(NodeId node) {
      return true;
    }

    @Override
    public boolean isFull(NodeId node) {
      return false;
    }
  }
}
