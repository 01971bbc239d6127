package dev.waggle.it.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.it.compat.Hosts;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as a real Prometheus sees it, and the alert rules that are shipped. */
class MonitoringIT {
  private static final Path ROOT = Path.of(System.getProperty("waggle.root"));
  private static final Path RULES = MicroNode.NODE_DIR.resolve("prometheus/waggle.rules.yml");
  private static final String MEASURED =
      """
      {"Name":"idle","TaskTemplate":{"ContainerSpec":{"Image":"none","Command":["sleep","300"]},
       "Resources":{"Reservations":{"NanoCPUs":10000000,"MemoryBytes":8388608}}}}
      """;
  private static final String JOB =
      """
      {"Name":"job","Labels":{"dev.waggle.cron":"manual"},"Mode":{"ReplicatedJob":{}},
       "TaskTemplate":{"ContainerSpec":{"Image":"none","Args":["true"]}}}\
      """;
  private static final String UNPLACEABLE =
      """
      {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"none","Args":["true"]},
       "Placement":{"Constraints":["node.hostname==nowhere"]}}}\
      """;

  private final HttpClient http = HttpClient.newHttpClient();
  private final int metricsPort = FreePorts.inARow(2);
  private final int prometheusPort = metricsPort + 1;

  @TempDir Path dir;

  @BeforeAll
  static void needsPrometheus() {
    Hosts.assumeInstalled("prometheus", "promtool");
  }

  @Test
  void promtool_accepts_the_rules_and_they_fire_as_their_cases_say() throws Exception {
    succeeds(new ProcessBuilder("promtool", "check", "rules", RULES.toString()));
    succeeds(
        new ProcessBuilder(
                "promtool", "test", "rules", "waggle.rules.test.yml", "stack.rules.test.yml")
            .directory(ROOT.resolve("ear/src/test/prometheus").toFile()));
  }

  @Test
  void prometheus_follows_a_node_into_a_swarm_and_out_of_it() throws Exception {
    try (NodeProcess node = NodeProcess.withMetrics("127.0.0.1:" + metricsPort)) {
      Process prometheus = prometheus();
      try {
        finds("waggle_manager == 0 and waggle_agent_ready == 1");
        assertThat(get(metricsPort, "/info").statusCode()).isEqualTo(404);

        node.init();
        assertThat(node.api().post("/services/create", UNPLACEABLE).status()).isEqualTo(201);
        finds("waggle_manager_leader == 1 and waggle_quorum_margin == 0");
        finds("waggle_services_not_as_wanted == 1 and waggle_agent_connected == 1");
        finds("waggle_certificate_days_left{certificate='node'} > 89 < 91");
        finds("waggle_raft_commit_duration_seconds_bucket{le='+Inf'} > 0");
        finds("waggle_http_requests_total{api='swarm',method='POST',code='201'} == 1");
        finds("ALERTS{alertname='WaggleServiceDown',service='web'}");
        // A busy machine has slow commits and little space; nothing else is wrong with this node.
        String others = "ALERTS{service='',alertname!~'WaggleSlowCommits|.*(Disk|Memory)Low'}";
        await().untilAsserted(() -> assertThat(series(others)).isEmpty());
        assertThat(get(metricsPort, "/health/ready").body())
            .contains("{\"name\":\"waggle-manager\",\"status\":\"UP\"}", "waggle-agent");
        assertThat(node.api().post("/services/create", MEASURED).status()).isEqualTo(201);
        finds("waggle_service_memory_used_bytes > 0 and waggle_service_cpu_used_cores");
        finds("waggle_node_cpu_used_cores > 0");
        finds("waggle_task_memory_used_bytes{task='idle.1'} > 0");
        assertThat(node.api().post("/services/create", JOB).status()).isEqualTo(201);
        finds("waggle_job_unsuccessful_runs == 0");
        hasAllThatRulesAndHandbookName(get(metricsPort, "/metrics").body());
        assertThat(doctor(node)).contains("ready, a manager", "all nodes are Ready");

        node.leave();
        finds("up == 1 unless on () {__name__=~'waggle_(service_as_wanted|quorum_margin)'}");
        node.init();
        finds("waggle_manager_leader == 1 and waggle_services == 0");
        assertThat(node.stackTraces()).isEmpty();
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  /** An alert rule on a missing metric silently never fires. */
  private static void hasAllThatRulesAndHandbookName(String scrape) throws IOException {
    String handbook = Files.readString(ROOT.resolve("docs/operation/monitoring.md"));
    List<String> served = names("(?m)(?<=^|^# TYPE )waggle_\\w+", scrape);
    // A plain process takes no limits, so those metrics have no sample here. Nor has an external
    // CA, a registry secret, lost data or a site. HttpsExampleIT reads those of a site, and
    // SwarmMetricsTest those of a verification and of a kept task.
    String named =
        (Files.readString(RULES) + handbook)
            .replaceAll(
                "waggle_(service_\\w+_limit_\\w+|external_ca_up|registry_secret_refused|(data|site)_\\w+)",
                "")
            .replaceAll("waggle_(job_verification_\\w+|service_tasks_kept_unhealthy)", "");
    assertThat(served).containsAll(names("waggle_\\w+\\b(?!\\()", named));
    assertThat(handbook).contains(names("(?m)(?<=^# TYPE )waggle_\\w+", scrape));
    assertThat(scrape).contains("memory_usedHeap_bytes").doesNotContain("ft_retry");
    assertThat(names("(?m)^\\w.* ", scrape)).doesNotHaveDuplicates();
  }

  private static List<String> names(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  private Process prometheus() throws IOException {
    Path config =
        Files.writeString(
            dir.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['%s']
            scrape_configs:
              - job_name: waggle
                static_configs: [{targets: ['127.0.0.1:%s']}]
            """
                .formatted(RULES, metricsPort));
    return new ProcessBuilder(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + dir.resolve("data"),
            "--web.listen-address=127.0.0.1:" + prometheusPort)
        .redirectErrorStream(true)
        .redirectOutput(dir.resolve("prometheus.log").toFile())
        .start();
  }

  private void finds(String query) {
    await(query)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(series(query)).isNotEmpty());
  }

  private JsonNode series(String query) throws IOException, InterruptedException {
    HttpResponse<String> answer =
        get(prometheusPort, "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return new ObjectMapper().readTree(answer.body()).at("/data/result");
  }

  private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Returns doctor's output. Ignores the exit code, which depends on the machine. */
  private static String doctor(NodeProcess node) throws IOException {
    return output(
        NodeProcess.builder("doctor", "--data-dir", node.data().toString(), "--runtime", "process")
            .redirectErrorStream(true)
            .start());
  }

  private static void succeeds(ProcessBuilder command) throws Exception {
    Process process = command.redirectErrorStream(true).start();
    String said = output(process);
    assertThat(process.waitFor()).as(said).isZero();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
