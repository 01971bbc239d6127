package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.JOIN;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEAVE;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.lifecycle.NodeHarness.Client;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.protocol.Fence;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentWaitsTest {
  private static final Optional<Fence> FORMER =
      Optional.of(new Fence(new ClusterId("f".repeat(25)), 1, 2, 3));

  private final NodeHarness node = new NodeHarness(WORKER);

  private Client session(int seconds) {
    return node.request(new NodeRequest.AwaitSession(Duration.ofSeconds(seconds)));
  }

  private Client leave() {
    node.request(LEAVE).assertSucceeded();
    return node.request(new NodeRequest.AwaitCleanHost());
  }

  private static void assertTimedOut(Client client) {
    assertThat(client.failure())
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.rejection()).isEqualTo(SwarmMembership.JOIN_TIMEOUT));
  }

  @Test
  void an_agent_that_was_told_nothing_is_waited_for_no_longer_than_asked() {
    Client client = session(2);
    node.pass(1);
    client.assertWaits();
    node.pass(1);
    assertTimedOut(client);
  }

  @Test
  void a_session_in_a_former_swarm_does_not_count() {
    node.on(AgentFence.class, _ -> FORMER);
    assertTimedOut(session(0));
  }

  @Test
  void a_session_is_noticed_when_it_opens() {
    Client client = session(60);
    node.on(AgentFence.class, _ -> FORMER);
    node.pass(1);
    client.assertWaits();

    node.on(AgentFence.class, _ -> Members.fence(1));
    node.pass(1);
    client.assertSucceeded();
  }

  @Test
  void a_leave_waits_for_the_tasks_and_for_the_networks(@TempDir Path data) throws IOException {
    Path agent = data.resolve(AgentDirectory.NAME);
    Path tasks = Files.createDirectories(agent.resolve(AgentDirectory.TASKS));
    Path task = Files.createFile(tasks.resolve("a.json"));
    Files.createFile(tasks.resolve("b.json.damaged"));
    node.on(AgentHoldsAnything.class, _ -> new AgentDirectory(data).hasLeftovers());
    Client client = leave();
    client.assertWaits();

    Path networks = Files.createFile(agent.resolve(AgentDirectory.NETWORKS));
    Files.delete(task);
    node.pass(1);
    client.assertWaits();

    Files.delete(networks);
    node.pass(1);
    client.assertSucceeded();
  }

  @Test
  void it_gives_up_after_its_limit() {
    node.on(AgentHoldsAnything.class, _ -> true);
    Client client = leave();
    node.pass(29);
    client.assertWaits();

    node.pass(1);
    client.assertSucceeded();
    assertThat(node.logged(Level.WARNING)).singleElement().asString().contains("waggle clean");
  }

  @Test
  void it_gives_up_when_the_node_has_joined_again() {
    node.on(AgentHoldsAnything.class, _ -> true);
    node.on(AskToJoin.class, _ -> Members.granted(WORKER, node.facts.credentials));
    Client client = leave();
    node.request(JOIN).assertSucceeded();
    node.pass(1);

    client.assertSucceeded();
  }
}
