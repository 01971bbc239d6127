package dev.waggle.cli.up;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.up.SwarmApi.Membership;
import dev.waggle.cli.up.SwarmApi.StatusHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Joins running nodes into one swarm, resuming wherever the last run stopped. */
final class SwarmSetup {
  static final String SERVICE = "hello";
  private static final String IMAGE = "alpine";

  /** After this time without progress, the setup continues with the nodes that are ready. */
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration LOCKED_POLL = Duration.ofMillis(500);

  private final List<UpNode> nodes;
  private final Consumer<String> progress;
  private final NodeWait waiter;

  SwarmSetup(List<UpNode> nodes, Consumer<String> progress) {
    this.nodes = List.copyOf(nodes);
    this.progress = progress;
    this.waiter = new NodeWait(nodes, progress);
  }

  /** Waits for a node's first answer. Fails if it exits or makes no progress. */
  void awaitAnswer(UpNode node) throws InterruptedException {
    waiter.until(node::missingAnswer);
  }

  /** Makes all nodes managers of one swarm. */
  void formSwarm() throws InterruptedException {
    awaitUnlocked();
    UpNode first = nodes.getFirst();
    for (UpNode node : nodes) {
      if (state(node).equals("active")) {
        first = node;
        break;
      }
    }
    UpNode founder = first;
    if (state(founder).equals("inactive")) {
      waiter.until(() -> tryInitOrJoin(founder, () -> init(founder)));
    }
    awaitActive(founder);
    String token = token(founder);
    for (UpNode node : nodes) {
      if (state(node).equals("inactive")) {
        waiter.until(() -> tryInitOrJoin(node, () -> join(node, founder, token)));
      }
    }
    for (UpNode node : nodes) {
      awaitActive(node);
    }
  }

  /** Has no timeout: a person must unlock the nodes, and giving up would stop them. */
  private void awaitUnlocked() throws InterruptedException {
    List<UpNode> locked = new ArrayList<>();
    for (UpNode node : nodes) {
      if (state(node).equals("locked")) {
        locked.add(node);
        progress.accept(
            node.name()
                + " is locked; run in another terminal: docker -H unix://"
                + node.api().socket()
                + " swarm unlock");
      }
    }
    for (UpNode node : locked) {
      while (state(node).equals("locked")) {
        Thread.sleep(LOCKED_POLL);
      }
    }
  }

  /** Ignores a failure if the node is joining anyway: a join outlasts its request's timeout. */
  private String tryInitOrJoin(UpNode node, Runnable step) {
    try {
      step.run();
    } catch (Failure e) {
      if (readState(node).equals("inactive")) {
        String reason = node.name() + ": " + e.line() + "; see " + node.logFile();
        throw new Failure(1, reason, e.temporary);
      }
      progress.accept(node.name() + " is still joining");
    }
    return "";
  }

  private void init(UpNode node) {
    node.api().init(node.address());
    progress.accept(node.name() + " created a swarm (docker swarm init)");
  }

  private void join(UpNode node, UpNode remote, String token) {
    node.api().join(node.address(), remote.address(), token);
    progress.accept(node.name() + " joined as a manager (docker swarm join)");
  }

  /** Waits for a leader: after a restart the managers must find each other first. */
  private String token(UpNode node) throws InterruptedException {
    List<String> token = new ArrayList<>();
    waiter.until(() -> {
      try {
        token.add(node.api().managerToken());
        return "";
      } catch (Failure e) {
        return "a leader (" + e.getMessage() + ")";
      }
    });
    return token.getFirst();
  }

  private void awaitActive(UpNode node) throws InterruptedException {
    waiter.until(() -> {
      String state = readState(node);
      return state.equals("active") ? "" : node.name() + " to become active: it is " + state;
    });
  }

  private String state(UpNode node) throws InterruptedException {
    List<String> state = new ArrayList<>();
    waiter.until(() -> {
      state.add(readState(node));
      return "";
    });
    return state.getFirst();
  }

  private static String readState(UpNode node) {
    Membership membership = node.api().membership();
    if (membership.localNodeState().equals("error")) {
      throw new Failure(node.name() + ": " + membership.error());
    }

    return membership.localNodeState();
  }

  /** Creates the demo service if it is missing, and waits until its tasks run. */
  void runService() throws InterruptedException {
    run(List.of("sh", "-c", "while :; do date; sleep 1; done"));
  }

  /** For a temporary swarm: tasks outlive their nodes, so these end when the directory is gone. */
  void runServiceWhileExists(Path directory) throws InterruptedException {
    String loop = "while [ -d \"$0\" ]; do date; sleep 1; done";
    run(List.of("sh", "-c", loop, directory.toAbsolutePath().toString()));
  }

  private void run(List<String> command) throws InterruptedException {
    SwarmApi api = nodes.getFirst().api();
    try {
      await(READY_TIMEOUT, () -> readyNodes(api));
      waiter.until(() -> createService(api, command));
      await(NodeWait.STALL_TIMEOUT, () -> runningTasks(api));
    } catch (Failure e) {
      throw new Failure("service " + SERVICE + ": " + e.getMessage());
    }
  }

  /** Checks first, because an earlier request without an answer may have created it. */
  private String createService(SwarmApi api, List<String> command) {
    if (!api.hasService(SERVICE)) {
      api.createService(SERVICE, IMAGE, command, nodes.size());
      progress.accept("created service " + SERVICE);
    }
    return "";
  }

  /** Removes the demo service, and waits until its tasks have ended. */
  void removeService() throws InterruptedException {
    SwarmApi api = nodes.getFirst().api();
    waiter.until(() -> {
      if (api.hasService(SERVICE)) {
        api.removeService(SERVICE);
      }
      return api.tasks().isEmpty() ? "" : "the tasks of service " + SERVICE + " to stop";
    });
  }

  private record Count(long actual, long wanted, String text) {}

  /** Waits for the wanted count while there is progress, and reports the count reached. */
  private void await(Duration timeout, Supplier<Count> counter) throws InterruptedException {
    AtomicReference<String> last = new AtomicReference<>("no answer");
    waiter.tryFor(
        timeout,
        () -> {
          Count now = counter.get();
          last.set(now.text());
          return now.actual() >= now.wanted() ? "" : "the rest (" + now.text() + ")";
        });
    progress.accept(last.get());
  }

  /** Counts the ready nodes. The demo service waits for them, so that it spreads over all. */
  private Count readyNodes(SwarmApi api) {
    long ready = api.readyNodes();
    return new Count(ready, nodes.size(), ready + " of " + nodes.size() + " nodes are ready");
  }

  /** Compares with the current replica count, because the service may have been scaled. */
  private static Count runningTasks(SwarmApi api) {
    List<StatusHolder> tasks = api.tasksOf(SERVICE);
    long wanted = api.replicasOf(SERVICE).orElse((long) tasks.size());
    long running = tasks.stream().filter(task -> task.status().state().equals("running")).count();
    Optional<String> error =
        tasks.stream().map(task -> task.status().err()).filter(e -> !e.isEmpty()).findFirst();
    String text = running + " of " + wanted + " tasks of " + SERVICE + " run";
    return new Count(running, wanted, text + error.map(e -> " (" + e + ")").orElse(""));
  }
}
