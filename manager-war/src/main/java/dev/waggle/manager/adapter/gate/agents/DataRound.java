package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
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
  private final byte[] question;
  private final Set<NodeId> uncalled = new LinkedHashSet<>();
  private final Set<NodeId> calledAgain = new HashSet<>();
  private final Map<NodeId, Calls.Call> open = new HashMap<>();
  private final Map<NodeId, DataReport> reports = new HashMap<>();
  private final Map<NodeId, String> silent = new HashMap<>();
  private int room = MAX_BYTES;

  DataRound(Function<Executor, Calls> calls, DataQuery query) {
    this.calls = calls.apply(events::add);
    this.query = query;
    this.question = DataFrame.of(DataFrame.PURPOSE, EngineJson.log().toJsonBytes(query));
  }

  Inventory ask(Collection<Node> nodes, Duration timeout) {
    nodes.forEach(this::add);
    long end = System.nanoTime() + timeout.toNanos();
    try {
      while (!(uncalled.isEmpty() && open.isEmpty()) && System.nanoTime() - end < 0) {
        uncalled.removeIf(node -> open.size() < MAX_CALLS && call(node));
        Optional.ofNullable(events.poll(POLL_MILLIS, TimeUnit.MILLISECONDS))
            .ifPresent(Runnable::run);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      open.values().forEach(Calls.Call::hangUp);
    }
    silent.keySet().removeAll(reports.keySet());
    return new Inventory(reports, silent);
  }

  private void add(Node node) {
    if (node.status().state() == NodeState.DOWN) {
      silent.put(node.id(), "is Down");
    } else if (!node.supports(Feature.LOCAL_DATA)) {
      silent.put(node.id(), "runs an older version");
    } else if (question.length > DataFrame.MAX_BYTES) {
      silent.put(node.id(), TOO_LARGE);
    } else {
      silent.put(node.id(), NO_ANSWER);
      uncalled.add(node.id());
    }
  }

  private boolean call(NodeId node) {
    Optional<Calls.Call> call = calls.call(node, new Answer(node));
    call.ifPresent(
        taken -> {
          open.put(node, taken);
          taken.send(question);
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
      int ofHeader = Math.min(header.remaining(), bytes.length);
      header.put(bytes, 0, ofHeader);
      json.write(bytes, ofHeader, bytes.length - ofHeader);
      room -= bytes.length;
      Calls.Call call = Objects.requireNonNull(open.get(node));
      if (room < 0 || header.getInt(1) > DataFrame.MAX_BYTES) {
        silent.put(node, TOO_LARGE);
      } else if (header.hasRemaining() || json.size() < header.getInt(1)) {
        call.read();
        return;
      } else {
        take();
      }
      open.remove(node);
      call.hangUp();
    }

    private void take() {
      switch (header.get(0)) {
        case DataFrame.REPORT ->
            DataReports.read(json.toByteArray(), query)
                .ifPresent(report -> reports.put(node, report));
        case DataFrame.NO_ENGINE -> silent.put(node, "cannot reach its engine");
        case DataFrame.NO_DISK -> silent.put(node, "cannot read its disk");
        case DataFrame.TOO_LARGE -> silent.put(node, TOO_LARGE);
        default -> {}
      }
    }

    /** Retries once: a node closes its idle connection when it gets a new certificate. */
    @Override
    public void onClosed() {
      open.remove(node);
      if (calledAgain.add(node)) {
        uncalled.add(node);
      }
    }
  }
}
