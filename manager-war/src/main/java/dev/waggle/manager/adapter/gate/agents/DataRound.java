package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Asks many nodes for their volumes and host paths. Runs entirely on the calling thread. */
final class DataRound {
  private static final String NO_ANSWER = "does not answer";
  private static final String TOO_LARGE = "has too much to list";
  private static final int POLL_MILLIS = 10;

  /** Half of the lowest limit on connections to nodes. The rest is for logs and exec. */
  static final int MAX_CALLS = 250;

  private static final int MAX_BYTES = 32 << 20;

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final Calls calls;
  private final DataQuery query;
  private final Optional<ClusterState> state;
  private final byte[] queryFrame;
  private final Set<NodeId> pending = new LinkedHashSet<>();
  private final Set<NodeId> retried = new HashSet<>();
  private final Map<NodeId, Calls.Call> openCalls = new HashMap<>();
  private final Map<NodeId, DataReport> reports = new HashMap<>();
  private final Map<NodeId, String> failures = new HashMap<>();
  private int bytesLeft = MAX_BYTES;

  DataRound(Function<Executor, Calls> calls, DataQuery query, Optional<ClusterState> state) {
    this.calls = calls.apply(events::add);
    this.query = query;
    this.state = state;
    this.queryFrame = DataFrame.of(DataFrame.CALL_TYPE, EngineJson.log().toJsonBytes(query));
  }

  Inventory collect(Collection<Node> nodes, Duration timeout) {
    nodes.forEach(this::add);
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!(pending.isEmpty() && openCalls.isEmpty()) && System.nanoTime() - deadline < 0) {
        pending.removeIf(node -> openCalls.size() < MAX_CALLS && call(node));
        Optional.ofNullable(events.poll(POLL_MILLIS, TimeUnit.MILLISECONDS))
            .ifPresent(Runnable::run);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      openCalls.values().forEach(Calls.Call::close);
    }
    failures.keySet().removeAll(reports.keySet());
    return new Inventory(reports, failures);
  }

  private void add(Node node) {
    if (node.status().state() == NodeState.DOWN) {
      failures.put(node.id(), "is Down");
    } else if (queryFrame.length > DataFrame.MAX_BYTES) {
      failures.put(node.id(), TOO_LARGE);
    } else {
      failures.put(node.id(), NO_ANSWER);
      pending.add(node.id());
    }
  }

  private boolean call(NodeId node) {
    Optional<Calls.Call> call = calls.call(node, new Answer(node));
    call.ifPresent(opened -> {
      openCalls.put(node, opened);
      opened.send(queryFrame);
    });
    return call.isPresent();
  }

  private final class Answer implements Calls.Listener {
    private final NodeId node;
    private final ByteBuffer header = ByteBuffer.allocate(DataFrame.HEADER_BYTES);
    private final ByteArrayOutputStream json = new ByteArrayOutputStream();

    Answer(NodeId node) {
      this.node = node;
    }

    @Override
    public void onData(byte[] bytes) {
      int headerBytes = Math.min(header.remaining(), bytes.length);
      header.put(bytes, 0, headerBytes);
      json.write(bytes, headerBytes, bytes.length - headerBytes);
      bytesLeft -= bytes.length;
      Calls.Call call = Objects.requireNonNull(openCalls.get(node));
      if (bytesLeft < 0 || header.getInt(1) > DataFrame.MAX_BYTES) {
        failures.put(node, TOO_LARGE);
      } else if (header.hasRemaining() || json.size() < header.getInt(1)) {
        call.read();
        return;
      } else {
        parseReply();
      }
      openCalls.remove(node);
      call.close();
    }

    private void parseReply() {
      switch (header.get(0)) {
        case DataFrame.REPORT ->
            DataReports.read(json.toByteArray(), query, state)
                .ifPresent(report -> reports.put(node, report));
        case DataFrame.NO_ENGINE -> failures.put(node, "cannot reach its engine");
        case DataFrame.NO_DISK -> failures.put(node, "cannot read its disk");
        case DataFrame.TOO_LARGE -> failures.put(node, TOO_LARGE);
        default -> {}
      }
    }

    /** Retries once: a node closes its idle connection when it gets a new certificate. */
    @Override
    public void onClosed() {
      openCalls.remove(node);
      if (retried.add(node)) {
        pending.add(node);
      }
    }
  }
}
