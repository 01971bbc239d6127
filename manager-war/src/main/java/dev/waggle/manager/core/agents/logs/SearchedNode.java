package dev.waggle.manager.core.agents.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.SearchFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** One node's part in a search: the call, and the checks of what the node sends. */
final class SearchedNode implements Calls.Listener {
  private static final Pattern LABEL =
      Pattern.compile(LogOrigin.NAME + " " + LogOrigin.REPLICA + " [0-9a-z]{25}");
  private static final int MAX_WARNINGS = 10;

  private final Node node;
  private final SearchMerge.Request request;
  private final Calls calls;
  private final Runnable wakeUp;
  private final List<String> warnings = new ArrayList<>();
  private Optional<Calls.Call> call = Optional.empty();

  private ByteBuffer unread = ByteBuffer.allocate(0);
  private OptionalLong waitsSince = OptionalLong.empty();
  private boolean isClosed;
  private boolean hasEnded;
  private String label = "";
  private String details = "";

  SearchedNode(Node node, SearchMerge.Request request, Calls calls, Runnable wakeUp) {
    this.node = node;
    this.request = request;
    this.calls = calls;
    this.wakeUp = wakeUp;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  List<String> warnings() {
    return warnings;
  }

  /** While the client does not read, neither does the manager, and that is not the node's fault. */
  void resetTimeout() {
    waitsSince = OptionalLong.empty();
  }

  /** Formats the line that {@link #next} has returned last. */
  ByteBuffer format(SearchFrame line) {
    return SearchFormat.line(details, line);
  }

  /** Returns the next line, if it has arrived. */
  Optional<SearchFrame> next(ClusterState state, long millis) {
    if (call.isEmpty()) {
      begin();
    }
    try {
      while (!hasEnded) {
        Optional<SearchFrame> frame = SearchFrame.decode(unread);
        if (frame.isEmpty()) {
          await(millis);
          break;
        }
        waitsSince = OptionalLong.empty();
        switch (frame.get().kind()) {
          case LINE -> {
            check(frame.get(), state);
            return frame;
          }
          case WARNING -> warn(UTF_8.decode(frame.get().line().text()).toString());
          case END -> close();
          case ALIVE -> {}
        }
      }
    } catch (IllegalArgumentException e) {
      fail("sent unreadable data (" + e.getMessage() + ")");
    }
    return Optional.empty();
  }

  private void begin() {
    if (node.status().state() == NodeState.DOWN) {
      fail("is Down");

    } else {
      call = calls.call(node.id(), this);
      call.ifPresent(open -> open.send(request.frame().array()));
      if (call.isPresent() || (calls.isRedialing(node.id()) && !calls.isFull(node.id()))) {
        waitsSince = OptionalLong.empty();
      }
    }
  }

  private void await(long millis) {
    waitsSince = OptionalLong.of(waitsSince.orElse(millis));
    if (isClosed) {
      fail("closed the connection");
    } else if (millis - waitsSince.getAsLong() < NodeLogs.READ_TIMEOUT_MILLIS) {
      call.ifPresent(Calls.Call::read);
    } else if (call.isPresent()) {
      fail("does not answer");
    } else {
      fail(
          calls.isFull(node.id())
              ? "was skipped, because too many calls to nodes are open through this manager"
              : "is not connected to this manager");
    }
  }

  /** A node may name a removed task as it likes, but no task that is known to be another's. */
  private void check(SearchFrame frame, ClusterState state) {
    ByteBuffer text = frame.line().text();
    for (int at = text.position(); at < text.limit(); at++) {
      if (text.get(at) == '\n') {
        throw new IllegalArgumentException("two lines in one");
      }
    }
    if (!details.isEmpty() && frame.label().equals(label)) {
      return;
    }
    String[] parts = frame.label().split(" ", -1);
    if (!LABEL.matcher(frame.label()).matches()
        || state
            .tasks()
            .get(new TaskId(parts[2]))
            .flatMap(Task::nodeId)
            .filter(owner -> !owner.equals(node.id()))
            .isPresent()) {
      throw new IllegalArgumentException("a line of no task of its own");
    }
    label = frame.label();
    details = SearchFormat.details(parts, node.key(), name());
  }

  private String name() {
    return node.hostname().isEmpty() ? node.key() : node.hostname();
  }

  private void warn(String text) {
    if (warnings.size() < MAX_WARNINGS) {
      warnings.add(name() + " " + text);
    }
  }

  private void fail(String why) {
    warnings.add(
        "%s %s, so %s lines are missing"
            .formatted(name(), why, details.isEmpty() ? "its" : "its later"));
    close();
  }

  void close() {
    hasEnded = true;
    call.ifPresent(Calls.Call::close);
  }

  @Override
  public void onData(byte[] bytes) {
    unread = ByteBuffer.allocate(unread.remaining() + bytes.length).put(unread).put(bytes).flip();
    wakeUp.run();
  }

  @Override
  public void onClosed() {
    isClosed = true;
    wakeUp.run();
  }
}
