package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.membership.lifecycle.Step;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AssignedRole;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Acts as the operator and the agents of a swarm of {@link LoopbackNode}s. */
public final class Swarm {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private final List<LoopbackNode> nodes;

  /** Takes all nodes, including closed ones. */
  Swarm(List<LoopbackNode> nodes) {
    this.nodes = nodes;
  }

  LoopbackNode leader() {
    return await()
        .atMost(TIMEOUT)
        .until(
            () ->
                nodes.stream()
                    .filter(node -> node.isOpen() && node.current().thisNodeLeads())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Promotes or demotes a node and writes its agent's role file, even if it was killed. */
  void order(Role role, LoopbackNode node) {
    NodeId id = node.id();
    wanted(id, role);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          open(id, _ -> {});
          return stored(id).role() == role;
        });
    writeAssignedRole(node, role);
  }

  /** Waits until the node's own identity file says that it is a manager. */
  void awaitManager(LoopbackNode node) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            node.identity()
                    .filter(i -> i.role() == Role.MANAGER)
                    .filter(i -> i.stage() == NodeIdentity.Stage.MEMBER)
                    .isPresent()
                && node.local().controlAvailable());
  }

  /** Waits until the node has left Raft and its identity file says that it is a worker. */
  void awaitWorker(LoopbackNode node) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(NoSuchElementException.class)
        .untilAsserted(() -> {
          NodeIdentity identity = node.identity().orElseThrow();
          assertThat(identity.role()).isEqualTo(Role.WORKER);
          assertThat(identity.raftMember()).isEmpty();
          assertThat(node.current().group()).isEmpty();
          assertThat(node.local().error()).isEmpty();
          assertThat(node.dataDirectory().raftDirectory()).isEmptyDirectory();
          assertThat(node.steps()).endsWith(Step.OPENED);
        });
  }

  /** Opens an agent session and awaits its commit, since the test may break the quorum next. */
  void ready(NodeId id) {
    await("a session of " + id)
        .atMost(TIMEOUT)
        .until(() -> {
          CompletableFuture<Verdict<ManagerMessage>> answer = new CompletableFuture<>();
          open(id, answer::complete);
          return answer.get() instanceof Verdict.Accepted;
        });
  }

  private void open(NodeId id, Consumer<Verdict<ManagerMessage>> answer) {
    Hello hello =
        new Hello(
            1, id, "p", Optional.empty(), Optional.of("127.0.0.1:9"), stored(id).description());
    leader()
        .current()
        .open(hello.withTrust(Optional.of("as of this version")), "127.0.0.1", answer);
  }

  void wanted(NodeId id, Role role) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(RejectedException.class)
        .until(() -> {
          Node node = stored(id);
          CurrentManager manager = leader().current();
          manager.submit(
              NodeCommands.update(
                  id.value(), node.version().index(), node.spec().withRole(role), manager::log));
          return true;
        });
  }

  static void writeAssignedRole(LoopbackNode node, Role role) {
    writeAssignedRole(node.directory(), role);
  }

  /** Writes the role file into the data directory, as an agent does when assigned this role. */
  public static void writeAssignedRole(Path data, Role role) {
    try {
      Path file = AssignedRole.file(data);
      Files.createDirectories(file.getParent());
      Files.write(
          file,
          EngineJson.log()
              .toJsonBytes(new AssignedRole(AssignedRole.FORMAT, role, Optional.empty())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Node stored(NodeId id) {
    return leader().state().nodes().get(id).orElseThrow();
  }
}
