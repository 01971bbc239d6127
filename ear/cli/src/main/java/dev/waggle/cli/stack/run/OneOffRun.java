package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.command.Tty;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.Polling;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.task.TaskState;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.Threads;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** One run, in the order that loses no byte: create, attach, start, wait, remove. */
final class OneOffRun {
  private static final Duration RENEWAL = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  /** A start is polled this many times as often as a rollout: every 100 ms. */
  private static final int POLL_RATE = 5;

  private static final int POLLS_PER_REPORT = 30;
  private static final int MAX_BLOCKED_POLLS = 200;

  private final RunRequest request;
  private final Consumer<String> create;
  private final StackApi api;
  private final Terminal terminal;
  private final Polling polling;
  private final String name;
  private final Tty tty = new Tty();
  private long renewedNanos = System.nanoTime();
  private int missedRenewals;
  private Optional<Duration> limit = Optional.empty();
  private volatile Optional<Task> started = Optional.empty();
  private volatile boolean interrupted;

  private record Container(State state) {
    record State(String status, int exitCode) {}
  }

  OneOffRun(
      RunRequest request,
      RunSource.Chosen source,
      StackApi api,
      Terminal terminal,
      Polling polling) {
    this(request, name -> create(name, request, source, api), api, terminal, polling);
  }

  /**
   * @param create has the leader create the job of that name
   */
  OneOffRun(
      RunRequest request,
      Consumer<String> create,
      StackApi api,
      Terminal terminal,
      Polling polling) {
    this.request = request;
    this.create = create;
    this.api = api;
    this.terminal = terminal;
    this.polling = polling;
    // Chosen here, so that a repeated request creates no second job.
    name = OneOff.name(request.service(), UUID.randomUUID().toString());
  }

  /** Ends the command with a failure if it runs longer. */
  OneOffRun within(Optional<Duration> time) {
    limit = time;
    return this;
  }

  /**
   * @param streams those of the command
   */
  int run(Terminal streams) {
    Thread onSignal =
        new Thread(() -> {
          interrupted = true;
          remove();
        });
    Runtime.getRuntime().addShutdownHook(onSignal);
    boolean detached = false;
    try {
      create.accept(name);
      Task ready = await(TaskState.READY);
      if (!request.detach()) {
        return runAttached(ready, streams);
      }
      start(ready);
      terminal.print(name);
      detached = true;
      return Exit.DONE;
    } catch (Failure e) {
      if (started.isEmpty() || e.status != Exit.REFUSED) {
        throw e;
      }
      // The command may be running well, and a detached one needs no client.
      detached = request.detach();
      throw new Failure(
          Exit.NO_STATUS,
          "%s: %s; check what the command has done before you repeat it".formatted(name, e.line()));
    } finally {
      if (!detached) {
        remove();
      }
      if (interrupted) {
        // The JVM ends with the signal's status. What failed because of the signal is no news.
        Threads.join(STOP_TIMEOUT, Thread.currentThread());
      }
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }

  private static void create(
      String name, RunRequest request, RunSource.Chosen source, StackApi api) {
    source
        .project()
        .ifPresentOrElse(
            project -> api.createRun(source.stack(), new FileRunRequest(name, request, project)),
            () ->
                api.call(
                    "POST", Paths.RUNS + "/" + name + "/create", EngineJson.api().toJson(request)));
  }

  private String route(String action) {
    return Paths.RUNS + "/" + name + "/" + action;
  }

  private void start(Task ready) {
    started = Optional.of(ready);
    api.call("POST", route("start/" + ready.id()), "");
    await(TaskState.RUNNING);
  }

  private int runAttached(Task ready, Terminal streams) {
    String container = "/containers/" + ready.fullName(name);
    awaitContainer(container);
    try (Duplex connection = api.connection().open()) {
      Attachment attachment = new Attachment(connection, streams, request);
      CompletableFuture<Optional<Failure>> output = attachment.start(container);
      if (request.tty()) {
        tty.makeRaw();
      }
      start(ready);
      attachment.startInput();
      long startNanos = System.nanoTime();
      for (String size = ""; !output.isDone(); renewIfDue()) {
        if (limit.isPresent() && System.nanoTime() - startNanos > limit.get().toNanos()) {
          throw new Failure(
              Exit.NO_STATUS,
              "%s got no answer within %s s: check the server that it calls"
                  .formatted(request.service(), limit.get().toSeconds()));
        }
        size = request.tty() ? resize(container, size) : size;
        output
            .copy()
            .completeOnTimeout(Optional.empty(), polling.pause().toNanos(), TimeUnit.NANOSECONDS)
            .join();
      }
      if (output.join().isPresent()) {
        throw output.join().get();
      }
      tty.restore();
      return exitStatus(container);
    } catch (IOException e) {
      throw api.connection().unreachable(e);
    }
  }

  /** The leader has reported the task, but a follower finds containers in its own, older state. */
  private void awaitContainer(String container) {
    for (int polls = 0;
        polls < MAX_BLOCKED_POLLS
            && trySend("GET", container + "/json")
                .filter(answer -> answer.status() == 404)
                .isPresent();
        polls++) {
      pause();
    }
  }

  private void pause() {
    renewIfDue();
    LockSupport.parkNanos(polling.pause().toNanos() / POLL_RATE);
  }

  /** Returns the size that the container has now. */
  private String resize(String container, String last) {
    String size = Tty.size();
    return !size.equals(last)
            && trySend("POST", container + "/resize?h=" + size.replace(" ", "&w="))
                .filter(HttpAnswer::isSuccess)
                .isPresent()
        ? size
        : last;
  }

  private int exitStatus(String container) {
    // A manager that does not answer has also dropped the stream.
    HttpAnswer answer = trySend("GET", container + "/json").orElseThrow(this::lost);
    int code = 0;
    // With 503 the stream was whole, but the node is busy or away. A broken stream gives 502.
    if (answer.status() != 503) {
      code =
          Optional.of(answer)
              .filter(HttpAnswer::isSuccess)
              .map(found -> EngineJson.api().fromJson(found.body(), Container.class).state())
              .filter(state -> state.status().equals("exited"))
              .orElseThrow(this::lost)
              .exitCode();
    }
    if (code == 0) {
      Task task = await(TaskState.COMPLETE);
      code = task.status().containerStatus().map(status -> (int) status.exitCode()).orElse(0);
      // A command that the swarm has stopped may exit with 0, although its work is not done.
      if (code == 0 && isStopped(task)) {
        throw lost();
      }
    }
    started = Optional.empty();
    return code;
  }

  private static boolean isStopped(Task task) {
    return !task.desiredState().isBefore(TaskState.SHUTDOWN);
  }

  private Failure lost() {
    return new Failure("the run was stopped, or its connection was lost");
  }

  /** Waits until the task has reached the state, and says what holds it up. */
  private Task await(TaskState state) {
    String said = "";
    for (int polls = 1, blocked = 0; ; polls++) {
      Optional<Task> task =
          api.tasksOf(name).stream()
              .filter(one -> started.map(Task::id).orElse(one.id()).equals(one.id()))
              .max(Comparator.comparing(Task::createdAt));
      if (task.filter(one -> one.state() == state || hasExited(one)).isPresent()) {
        return task.get();
      }
      Optional<String> problem =
          task.isEmpty()
              ? Optional.of("the swarm starts no task: see docker info")
              : task.get().status().err();
      blocked = problem.isPresent() ? blocked + 1 : 0;
      if (blocked > MAX_BLOCKED_POLLS
          || task.filter(one -> one.state().isTerminal() || isStopped(one)).isPresent()) {
        throw problem.isEmpty() || state == TaskState.COMPLETE
            ? lost()
            : cannotStart(problem.get());
      }
      String doing = problem.or(() -> task.flatMap(one -> one.status().message())).orElse("");
      if (polls % POLLS_PER_REPORT == 0 && started.isEmpty() && !doing.equals(said)) {
        terminal.printErr("waiting: " + doing);
        said = doing;
      }
      pause();
    }
  }

  private static boolean hasExited(Task task) {
    Optional<String> code =
        task.status().err().flatMap(FrozenText.EXIT::parse).map(exit -> exit.group(1));
    return task.state() == TaskState.COMPLETE
        || task.status()
            .containerStatus()
            .filter(container -> code.equals(Optional.of(String.valueOf(container.exitCode()))))
            .isPresent();
  }

  /** Has the exit status of a shell for a program that is missing or not executable. */
  private Failure cannotStart(String why) {
    int status =
        !why.contains("exec: ")
            ? Exit.NO_STATUS
            : why.matches("(?s).*(not found|no such file).*") ? 127 : 126;
    return new Failure(status, "cannot run " + request.service() + ": " + why);
  }

  /** Any answer will do: a swarm without a leader removes no job. */
  private void renewIfDue() {
    if (System.nanoTime() - renewedNanos > RENEWAL.toNanos()) {
      renewedNanos = System.nanoTime();
      missedRenewals =
          api.connection()
                  .trySend("POST", route("renew"), polling.minTimeout())
                  .or(() -> api.connection().trySend("GET", "/_ping", polling.minTimeout()))
                  .isPresent()
              ? 0
              : missedRenewals + 1;
      if (missedRenewals >= 3) {
        throw lost();
      }
    }
  }

  /** Removes the job, and waits for its container to stop. If this fails, the lease expires. */
  private synchronized void remove() {
    tty.restore();
    if (trySend("DELETE", "/services/" + name)
        .filter(answer -> answer.isSuccess() || answer.status() == 404)
        .isPresent()) {
      Polling.Deadline deadline = polling.start(STOP_TIMEOUT);
      for (int polls = 0;
          startedTask().filter(task -> !task.state().isTerminal()).isPresent()
              && deadline.awaitNextPoll();
          polls++) {
        if (polls == 1) {
          terminal.printErr("stopping the container");
        }
      }
    } else if (started.isPresent()) {
      terminal.printErr("the command may still run: stop it with docker service rm " + name);
    }
    started = Optional.empty();
  }

  private Optional<Task> startedTask() {
    return started
        .flatMap(task -> api.tryGet("/tasks/" + task.id()))
        .map(json -> EngineJson.api().fromJson(json, Task.class));
  }

  /** Tries twice: a reused connection may be dead, as after Ctrl-C, which also ends docker. */
  private Optional<HttpAnswer> trySend(String method, String path) {
    return api.connection()
        .trySend(method, path, polling.minTimeout())
        .or(() -> api.connection().trySend(method, path, polling.minTimeout()));
  }
}
