package dev.waggle.manager.app;

import static dev.waggle.manager.core.reading.monitor.Metric.flag;
import static dev.waggle.manager.core.reading.monitor.Metric.gauge;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.manager.core.reading.monitor.ManagerCondition;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.monitor.Monitor;
import dev.waggle.manager.core.reading.monitor.Validity;
import dev.waggle.manager.core.reading.site.SiteMetrics;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.AgentSocket.Condition;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects health checks and metrics from the parts of a node. Thread-safe. */
final class NodeMonitor implements Monitor {
  /** Well below the 10 s that Prometheus waits for a scrape. */
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(3);

  private final Supplier<ManagerNode> node;

  /** Takes a supplier because the server creates its beans before the node starts. */
  NodeMonitor(Supplier<ManagerNode> node) {
    this.node = node;
  }

  @Override
  public Check manager() {
    return node.get().condition().check();
  }

  @Override
  public Check live() {
    return node.get().condition().live();
  }

  @Override
  public Check agent() {
    Condition agent = queryAgent();
    return new Check(
        "waggle-agent",
        agent.notReady(),
        Map.of("member", agent.member(), "session", agent.session(), "tasks", agent.tasks()));
  }

  @Override
  public List<Metric> metrics() {
    ManagerNode parts = node.get();
    Condition agent = queryAgent();
    ManagerCondition manager = parts.condition();
    List<Metric> metrics = new ArrayList<>(manager.metrics());
    metrics.add(
        flag(
            "waggle_manager_ready",
            "1 while the check waggle-manager is up.",
            manager.check().failure().isEmpty()));
    metrics.add(
        flag("waggle_agent_ready", "1 while this node can run tasks.", agent.notReady().isEmpty()));
    if (agent.member()) {
      metrics.add(
          flag(
              "waggle_agent_connected",
              "1 while this node has a session with the leader.",
              agent.session()));
    }
    metrics.add(gauge("waggle_agent_tasks", "Tasks that this node keeps.", agent.tasks()));
    metrics.add(
        gauge(
            "waggle_agent_network_problems",
            "Problems of this node's networks, such as a machine that they do not reach.",
            agent.troubles().size()));
    metrics.addAll(diskMetrics(parts.dataDir()));
    parts.certificate().ifPresent(own -> metrics.addAll(certificateMetrics(own, parts)));
    metrics.addAll(parts.current().usageMetrics());
    parts.externalCa().metric().ifPresent(metrics::add);
    metrics.add(parts.registries().metric());
    metrics.addAll(SiteMetrics.of(parts.sites().statuses()));
    metrics.addAll(parts.requestMetrics());
    metrics.add(
        gauge(
            "waggle_console_refusals",
            "Requests to the console that got 401 or 403.",
            (double) parts.consoleRefusals()));
    metrics.addAll(historyMetrics(parts.history()));
    return metrics;
  }

  @Override
  public List<String> warnings() {
    return node.get().registries().warnings();
  }

  @Override
  public Optional<String> leftovers() {
    return queryAgent().leftovers();
  }

  /** Uses a socket in the data directory, because the agent is a separate application. */
  private Condition queryAgent() {
    String why;
    try {
      HttpAnswer answer =
          new LocalHttp(AgentSocket.in(node.get().dataDir()))
              .post(AgentSocket.CONDITION, "{}", AGENT_TIMEOUT);
      if (answer.isSuccess()) {
        return EngineJson.log().fromJson(answer.body(), Condition.class);
      }
      why = "status " + answer.status();
    } catch (IOException | MalformedJsonException e) {
      why = String.valueOf(e.getMessage());
    }
    return Condition.down("the agent does not answer: " + why);
  }

  private static List<Metric> diskMetrics(Path data) {
    return List.of(
        gauge(
            "waggle_disk_free_bytes",
            "Free space on the disk of the data directory.",
            (double) DiskSpace.free(data).orElse(0)),
        flag("waggle_disk_low", "1 while that disk is nearly full.", DiskSpace.isLow(data)));
  }

  private static List<Metric> certificateMetrics(NodeCertificate own, ManagerNode parts) {
    X509Certificate root = own.root().certificate();
    List<Validity> all = new ArrayList<>();
    all.add(new Validity("node", own.validFrom(), own.validUntil()));
    all.add(new Validity("ca", root.getNotBefore().toInstant(), root.getNotAfter().toInstant()));
    parts.current().localState().flatMap(ClusterState::cluster).stream()
        .flatMap(cluster -> ClientRules.valid(cluster, Instant.now()))
        .forEach(
            it -> all.add(new Validity("client " + it.name(), it.createdAt(), it.expiresAt())));
    return Validity.metrics(all, Instant.now());
  }

  private static List<Metric> historyMetrics(HistoryProjector history) {
    return List.of(
        flag(
            "waggle_history_writing",
            "1 while a manager's history database works.",
            history.isWriting()),
        flag("waggle_history_copying", "1 while copying to PostgreSQL works.", history.isCopying()),
        gauge(
            "waggle_history_waiting",
            "Rows that wait to be written.",
            (double) history.queueSize()),
        gauge(
            "waggle_history_failures",
            "Failures of the history's database.",
            (double) history.failures()));
  }
}
