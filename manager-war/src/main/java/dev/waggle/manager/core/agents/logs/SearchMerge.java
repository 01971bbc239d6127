package dev.waggle.manager.core.agents.logs;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.logs.LogRules;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogTime;
import dev.waggle.protocol.logs.SearchFrame;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Merges all nodes' answers to a search by time. It asks every node, because the state has
 * forgotten where removed tasks ran. Warnings come last.
 */
public final class SearchMerge implements LogStream {
  /**
   * @param frame the search as it is sent to the nodes
   */
  public record Request(LogSearch search, ByteBuffer frame, Instant began) {}

  private record Head(SearchedNode node, SearchFrame frame) {}

  private final Request request;
  private final Calls calls;
  private final LogMerge.Output out;
  private final Runnable wakeUp;
  private final List<SearchedNode> nodes = new ArrayList<>();

  /** The nodes whose next line is unknown. While there is one, no line can be written. */
  private final List<SearchedNode> awaited = new ArrayList<>();

  private final Queue<Head> heads =
      new PriorityQueue<>(Comparator.comparingLong(head -> head.frame().line().nanos()));
  private final Deque<String> warnings = new ArrayDeque<>();
  private boolean hasFound;
  private boolean hasEnded;

  /**
   * @param wakeUp schedules a {@link #pump}
   */
  public SearchMerge(Request request, Calls calls, LogMerge.Output out, Runnable wakeUp) {
    this.request = request;
    this.calls = calls;
    this.out = out;
    this.wakeUp = wakeUp;
  }

  @Override
  public boolean pump(ClusterState state, long millis) {
    if (nodes.isEmpty()) {
      state.nodes().stream()
          .sorted(Comparator.comparing(Node::hostname))
          .forEach(node -> nodes.add(new SearchedNode(node, request, calls, wakeUp)));
      awaited.addAll(nodes);
    }
    while (out.hasRoom()) {
      awaited.removeIf(node -> readNext(node, state, millis));
      if (!awaited.isEmpty()) {
        return false;
      } else if (!heads.isEmpty()) {
        Head oldest = heads.remove();
        out.write(oldest.node().format(oldest.frame()));
        awaited.add(oldest.node());
        hasFound = true;
      } else if (!hasEnded) {
        hasEnded = true;
        nodes.forEach(node -> warnings.addAll(node.warnings()));
        // Lines that a node could not give explain an empty result better than their age.
        if (warnings.isEmpty()) {
          whyNothing(LogSettings.of(state)).ifPresent(warnings::add);
        }
      } else if (warnings.isEmpty()) {
        return true;
      } else {
        out.write(SearchFormat.warning(request.began(), warnings.remove()));
      }
    }
    awaited.forEach(SearchedNode::resetTimeout);
    return false;
  }

  /** Returns whether the node has given a line, or has no more. */
  private boolean readNext(SearchedNode node, ClusterState state, long millis) {
    Optional<SearchFrame> line = node.next(state, millis);
    line.ifPresent(frame -> heads.add(new Head(node, frame)));
    return line.isPresent() || node.hasEnded();
  }

  private Optional<String> whyNothing(LogRules rules) {
    long expired = LogTime.nanos(request.began().minus(rules.maxAge()));
    if (hasFound || (rules.keep() && request.search().lines().sinceNanos() >= expired)) {
      return Optional.empty();
    }
    return Optional.of(
        rules.keep()
            ? "no line was found, and those of removed tasks are kept for only "
                + Words.roughly(rules.maxAge())
            : "no line was found, and those of removed tasks are not kept: waggle settings keep-logs=on");
  }

  @Override
  public void close() {
    nodes.forEach(SearchedNode::close);
  }
}
