package dev.waggle.manager.adapter.gate.agents;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.model.object.ConsoleRole.ADMINISTRATOR;
import static dev.waggle.model.object.ConsoleRole.VIEWER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.ConsoleRole;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Tests each caller's quota of calls to agents, on a manager with the smallest heap. */
class NodeCallsTest {
  private static final Caller SOCKET = new Caller.Local(0, 1);
  private static final IntFunction<NodeId> EACH_NODE = i -> nodeId("w" + i);
  private static final IntFunction<NodeId> ONE_NODE = _ -> nodeId("w");

  private final NodeCalls calls = new NodeCalls(500);
  private final List<NodeCall> taken = new ArrayList<>();

  private static Caller consoleUser(int session, ConsoleRole role) {
    return new Caller.ConsoleUser(
        "anna", role, new ConsoleSessionId("%025d".formatted(session)), "host1", false);
  }

  /** Returns a dummy agent connection. */
  private static ClientConnection standby() {
    EmbeddedChannel channel = new EmbeddedChannel();
    return (ClientConnection)
        Proxy.newProxyInstance(
            ClientConnection.class.getClassLoader(),
            new Class<?>[] {ClientConnection.class},
            (_, method, _) -> method.getName().equals("channel") ? channel : null);
  }

  /** Opens calls until one is refused, and returns how many succeeded. */
  private int callsOf(Caller caller, IntFunction<NodeId> nodes) {
    for (int count = 0; ; count++) {
      calls.addIdle(nodes.apply(count), standby());
      Optional<NodeCall> call = calls.take(nodes.apply(count), caller);
      if (call.isEmpty()) {
        return count;
      }
      taken.add(call.get());
    }
  }

  @Test
  void one_session_follows_a_service_on_250_nodes_and_leaves_calls_to_the_others() {
    assertThat(callsOf(consoleUser(1, VIEWER), EACH_NODE)).isEqualTo(250);
    assertThat(callsOf(consoleUser(2, VIEWER), EACH_NODE)).isEqualTo(125);
    assertThat(callsOf(consoleUser(3, ADMINISTRATOR), EACH_NODE)).isEqualTo(63);
    assertThat(callsOf(SOCKET, EACH_NODE)).isEqualTo(62);

    taken.forEach(NodeCall::close);

    assertThat(callsOf(consoleUser(1, VIEWER), EACH_NODE)).isEqualTo(250);
  }

  @Test
  void a_session_gets_a_quarter_of_the_calls_to_one_node() {
    assertThat(callsOf(consoleUser(1, VIEWER), ONE_NODE)).isEqualTo(32);
    assertThat(callsOf(SOCKET, ONE_NODE)).isEqualTo(96);
  }
}
