package dev.waggle.manager.app.manager;

import static dev.waggle.manager.app.Identities.CLUSTER;
import static dev.waggle.manager.app.Identities.SELF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.ProbeAnswer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MachineProbesTest {
  private static final NodeId OTHER = new NodeId("bbbbbbbbbbbbbbbbbbbbbbbbb");
  private static final NodeId AWAY = new NodeId("ccccccccccccccccccccccccc");
  private static final NodeId ASKED = new NodeId("ddddddddddddddddddddddddd");

  /** Has an empty address, so the local probe always fails. */
  private static final ProbeRequest REQUEST = new ProbeRequest(ASKED, "", 4711, false);

  private final List<ProbeResult> results = new CopyOnWriteArrayList<>();
  private final CertificateAuthority authority;
  private final MachineProbes probes;
  private HttpsServer other;

  /** Maps queries to responses. The default fakes a manager that probes one machine per request. */
  private volatile UnaryOperator<String> answers = _ -> "{\"Answered\":true}";

  MachineProbesTest() throws GeneralSecurityException {
    authority = CertificateAuthority.create(InstantSource.system());
    SSLContext tls = tls(SELF);
    probes = new MachineProbes(new PeerHttp(() -> Optional.of(tls)));
  }

  private SSLContext tls(NodeId node) throws GeneralSecurityException {
    NodeKey key = NodeKey.generate();
    String signed =
        authority.sign(
            key.request(), new Identity(node, Role.MANAGER, CLUSTER), CaConfig.DEFAULT_EXPIRY);
    return new ReloadableTls(
            NodeCertificate.of(key.pem(), signed, authority.root().pem()), InstantSource.system())
        .context(PeerRule.MANAGER);
  }

  @BeforeEach
  void another_manager_that_reaches_the_machine() throws Exception {
    other = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    other.setHttpsConfigurator(new HttpsConfigurator(tls(OTHER)));
    other.createContext(
        "/waggle/v1/raft/probe",
        exchange -> {
          byte[] answer = answers.apply(exchange.getRequestURI().getQuery()).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    other.start();
  }

  @AfterEach
  void end() {
    probes.close();
    other.stop(0);
  }

  /** Probes repeatedly, as the leader does, since on a busy machine a response may be late. */
  @Test
  void each_other_manager_says_what_it_found_and_one_that_is_away_says_nothing() throws Exception {
    int closed;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closed = socket.getLocalPort();
    }
    String open = "127.0.0.1:" + other.getAddress().getPort();
    NodeIdentity self =
        Identities.MANAGER.withManagers(
            List.of(
                new ManagerAddress(ASKED, open), // must not be asked to probe itself
                new ManagerAddress(AWAY, "127.0.0.1:" + closed),
                new ManagerAddress(OTHER, open)));
    ProbeResult found = new ProbeResult(ASKED, OTHER, true, 4711);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          probes.probe(self, List.of(REQUEST), results::add);
          return Collections.frequency(results, found) >= 3;
        });
    assertThat(Set.copyOf(results))
        .containsExactlyInAnyOrder(found, new ProbeResult(ASKED, SELF, false, 4711));
  }

  @Test
  void another_manager_probes_three_hundred_machines_in_six_requests() {
    Set<String> queries = ConcurrentHashMap.newKeySet();
    answers =
        query -> {
          queries.add(query);
          List<Boolean> odd =
              Stream.of(query.split("&")).map(one -> one.matches(".*[13579]")).toList();
          return EngineJson.api()
              .toJson(new ProbeAnswer(odd.getFirst(), odd.subList(1, odd.size())));
        };

    assertThat(opinionsOn(300)).allMatch(said -> said.answered() == (said.sentAtMillis() % 2 == 1));
    assertThat(queries).hasSize(6);
  }

  /** Returns the other manager's results for dummy addresses. Each probe's time is its index. */
  private Set<ProbeResult> opinionsOn(int machines) {
    String open = "127.0.0.1:" + other.getAddress().getPort();
    NodeIdentity self = Identities.MANAGER.withManagers(List.of(new ManagerAddress(OTHER, open)));
    List<ProbeRequest> due =
        IntStream.range(0, machines)
            .mapToObj(n -> new ProbeRequest(ASKED, ":" + n, n, false))
            .toList();
    Set<ProbeResult> opinions = ConcurrentHashMap.newKeySet();
    Consumer<ProbeResult> ofOther =
        result ->
            Optional.of(result).filter(r -> r.prober().equals(OTHER)).ifPresent(opinions::add);
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          probes.probe(self, due, ofOther);
          return opinions.size() == machines;
        });
    return Set.copyOf(opinions);
  }

  /** A listener whose queue is full is as silent as a machine that is off. */
  @Test
  void three_hundred_silent_machines_do_not_hold_up_the_answer_of_one_that_lives()
      throws IOException {
    NodeIdentity alone = Identities.MANAGER.withManagers(List.of());
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < 2; i++) {
        waiting.add(new Socket(full.getInetAddress(), full.getLocalPort()));
      }
      ProbeRequest silent = new ProbeRequest(AWAY, "127.0.0.1:" + full.getLocalPort(), 1, false);
      probes.probe(alone, Collections.nCopies(300, silent), results::add);
      String open = "127.0.0.1:" + other.getAddress().getPort();
      probes.probe(alone, List.of(new ProbeRequest(ASKED, open, 1, false)), results::add);

      await().atMost(Duration.ofMinutes(1)).until(() -> results.size() == 301);
      assertThat(results).contains(new ProbeResult(ASKED, SELF, true, 1));
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }
}
