package dev.waggle.cli.stack.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.StackDefaults;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.values.ValueContents;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.node.HttpAnswer;
import dev.waggle.protocol.Paths;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client of the stack API. It retries while the swarm has no leader or does not answer. That is
 * safe for a write, because it carries its plan's checksum, which identifies a repeat.
 */
public final class StackApi {
  /** A name or id that needs no escaping in a URL path. */
  public static final String PATH_SAFE = "\\w[\\w.-]*";

  public static final String NAME = "(?!.*\\.ya?ml$)" + PATH_SAFE;

  private static final int FRAME_HEADER = 8;

  /** Longer than a manager waits for a leader, so that the user sees the manager's error. */
  private static final Duration GET_TIMEOUT = Duration.ofMinutes(1);

  /** Long, because the manager resolves image digests at their registries. */
  private static final Duration POST_TIMEOUT = Duration.ofMinutes(3);

  /** Errors worth a retry. In Docker's API only the text tells them from permanent ones. */
  private static final Pattern TRANSIENT =
      Pattern.compile("leader|deadline exceeded|being prepared");

  private static final int QUIET_POLLS = 30;
  private static final String NO_LEADER =
      "the managers have no leader yet. To elect one, more than half of them must be online";

  private final Connection connection;
  private final Terminal terminal;
  private final Polling polling;
  private final Duration timeout;
  private Polling.Deadline deadline;

  /** The command's own deadline, which short requests leave alone. */
  private Polling.Deadline timeoutEnd;

  private boolean hasConnected;
  private long spokeNanos = System.nanoTime();
  private boolean mayHaveWritten;
  private String writtenStack = "NAME";

  private record Notes(List<Note> notes) {}

  public StackApi(Connection connection, Terminal terminal, Polling polling, Duration timeout) {
    this.connection = connection;
    this.terminal = terminal;
    this.polling = polling;
    this.timeout = timeout;
    this.deadline = polling.start(timeout);
    this.timeoutEnd = deadline;
  }

  public Connection connection() {
    return connection;
  }

  public String swarm() {
    return connection.name();
  }

  public String writtenStack() {
    return writtenStack;
  }

  public boolean mayHaveWritten() {
    return mayHaveWritten;
  }

  /** Pauses, and says whether the time since the write is within the timeout. */
  public boolean awaitNextPoll() {
    return deadline.awaitNextPoll();
  }

  /** Empty if there is no such stack. */
  public Optional<StackStatus> status(String stack) {
    return statusOf(read("GET", stack, "status", ""));
  }

  /** That of a later revision if it has overtaken this one. A leader of 0.6 takes any for that. */
  public Optional<StackStatus> status(String stack, long revision) {
    return statusOf(read("GET", stack, "status?revision=" + revision, ""));
  }

  private Optional<StackStatus> statusOf(HttpAnswer answer) {
    return isMissing(answer)
        ? Optional.empty()
        : Optional.of(EngineJson.api().fromJson(body(answer), StackStatus.class));
  }

  private static boolean isMissing(HttpAnswer answer) {
    ErrorResponse error = ErrorResponse.of(answer);
    return answer.status() == 404 && error.hasMessage() && !error.isUnknownRoute();
  }

  /** Returns the Compose dialect of the stack's last deploy, even if it was removed since. */
  public Dialect dialect(String stack) {
    Optional<StackStatus> status = status(stack);
    if (status.isPresent()) {
      return status.get().dialect();
    }
    return defaults(stack).dialect();
  }

  public Optional<RevisionSummary> newestRevision(String stack) {
    HttpAnswer answer = read("GET", stack, "revisions", "");
    return answer.status() == 404 ? Optional.empty() : newest(body(answer).getBytes(UTF_8));
  }

  /** Empty after any failure, too. */
  public Optional<StackStatus> tryStatus(String stack) {
    return tryGet(path(stack, "status"))
        .map(json -> EngineJson.api().fromJson(json, StackStatus.class));
  }

  /** Empty after any failure, too. */
  public Optional<RevisionSummary> tryNewestRevision(String stack) {
    return tryGet(path(stack, "revisions")).flatMap(StackApi::newest);
  }

  private static Optional<RevisionSummary> newest(byte[] revisions) {
    return EngineJson.api().listFromJson(revisions, RevisionSummary.class).stream().findFirst();
  }

  /** Fails for what no build can mend. A plan is refused anyway while its images are not stored. */
  public void requireValidFiles(String stack, DeployRequest request) {
    HttpAnswer answer = read("POST", stack, "plan", EngineJson.api().toJson(request));
    if (answer.status() == 403
        || (answer.status() == 400 && notes(answer).stream().anyMatch(Note::isError))) {
      body(answer);
    }
  }

  private static List<Note> notes(HttpAnswer answer) {
    return ErrorResponse.of(answer).hasMessage()
        ? EngineJson.api().fromJson(answer.body(), Notes.class).notes()
        : List.of();
  }

  public StackDefaults defaults(String stack) {
    return EngineJson.api().fromJson(get(stack, "defaults"), StackDefaults.class);
  }

  /** The value of {@code StartStopped}. A leader of 0.6 always starts, and lacks the field. */
  public Optional<Boolean> confirmation(String stack) {
    return defaults(stack).kept().map(_ -> true);
  }

  /** Empty after any failure. */
  public Optional<KeptNames> tryKept(String stack) {
    return tryGet(path(stack, "kept"))
        .map(json -> EngineJson.api().fromJson(json, KeptNames.class));
  }

  public List<ValueRow> values(String stack) {
    return EngineJson.api().listFromJson(get(stack, "values").getBytes(UTF_8), ValueRow.class);
  }

  /** False under a leader of 0.6, which stores none. */
  public boolean storesValues(String stack) {
    return defaults(stack).kept().isPresent();
  }

  public ValueSheet valueContents(String stack) {
    return EngineJson.api().fromJson(get(stack, "values/content"), ValueContents.class).sheet();
  }

  public String get(String stack, String route) {
    return body(read("GET", stack, route, ""));
  }

  public String plan(String stack, String route, Object request) {
    return body(read("POST", stack, route, EngineJson.api().toJson(request)));
  }

  /** Creates the job of a run from files, and prints the warnings. It is safe to repeat. */
  public void createRun(String stack, FileRunRequest request) {
    terminal.printErr(EngineJson.api().fromJson(plan(stack, "run", request), Notes.class).notes());
  }

  /** Returns the images that a plan's refusal blames on their registry. It may omit some. */
  public List<String> refusedImages(String stack, DeployRequest request) {
    HttpAnswer answer = read("POST", stack, "plan", EngineJson.api().toJson(request));
    String refusal = answer.isSuccess() ? "" : ErrorResponse.of(answer).getMessage();
    return FrozenText.REGISTRY_REFUSED
        .find(refusal, 1)
        .map(names -> List.of(names.split(",? ", -1)))
        .orElse(List.of());
  }

  /** Starts the timeout. Empty if nothing was written, and the caller should plan again. */
  public Optional<StackDeployed> write(
      String stack, String route, Object request, boolean mayPlanAgain) {
    writtenStack = stack;
    spokeNanos = System.nanoTime();
    deadline = polling.start(timeout);
    timeoutEnd = deadline;
    HttpAnswer answer = send("POST", path(stack, route), EngineJson.api().toJson(request), true);
    if (answer.status() == 409 && mayPlanAgain && !mayHaveWritten) {
      return Optional.empty();
    }
    return Optional.of(EngineJson.api().fromJson(body(answer), StackDeployed.class));
  }

  /** Sends a write that is safe to repeat, and starts the timeout with the first one. */
  public <T> T write(String stack, String route, Object request, Class<T> answer) {
    writtenStack = stack;
    if (!mayHaveWritten) {
      deadline = polling.start(timeout);
      timeoutEnd = deadline;
    }
    String json = EngineJson.api().toJson(request);
    return EngineJson.api().fromJson(body(send("POST", path(stack, route), json, true)), answer);
  }

  /** Sends a write that is safe to repeat, and has no answer. */
  public void write(String path, Object request) {
    body(send("POST", path, EngineJson.api().toJson(request), true));
  }

  /** Starts the timeout for a change that the leader has made by itself. */
  public void startTimeout() {
    mayHaveWritten = true;
    deadline = polling.start(timeout);
    timeoutEnd = deadline;
  }

  public Duration timeout() {
    return timeout;
  }

  /** Returns the refusal, if any. What is gone already counts as deleted. */
  public Optional<String> delete(String path) {
    deadline = polling.start(GET_TIMEOUT);
    HttpAnswer answer = send("DELETE", path, "", true);
    return answer.isSuccess() || answer.status() == 404
        ? Optional.empty()
        : Optional.of(ErrorResponse.of(answer).plain());
  }

  /** What is left of the timeout since the write. */
  public long secondsLeft() {
    return Math.max(0, Duration.ofNanos(timeoutEnd.nanoTime() - System.nanoTime()).toSeconds());
  }

  /** The leader says when the wait for the sites ends. */
  public SiteCheck checkSites(String stack, SiteCheck.Request request) {
    String json = call("POST", Paths.SITES + "/check/" + stack, EngineJson.api().toJson(request));
    return EngineJson.api().fromJson(json, SiteCheck.class);
  }

  /**
   * Fails at Docker's own swarm, whose stacks are not meant. Only Waggle refuses a key with 403.
   */
  public void requireWaggle() {
    deadline = polling.start(GET_TIMEOUT);
    HttpAnswer answer = send("GET", Paths.SETTINGS, "", false);
    if (answer.status() != 403) {
      body(answer);
    }
  }

  /** Speaks also under {@code --quiet}, because CI systems end a silent job. */
  public void sayStillWaiting(Stream<String> subjects) {
    long now = System.nanoTime();
    if (now - spokeNanos >= polling.silence().toNanos()) {
      spokeNanos = now;
      terminal.printErr(
          "still waiting, for up to %s s more: %s"
              .formatted(secondsLeft(), subjects.collect(Collectors.joining("; "))));
    }
  }

  public void pause() {
    deadline.awaitNextPoll();
  }

  /** Returns a client with a new deadline and no record of an earlier write. */
  public StackApi renewed() {
    StackApi next = new StackApi(connection, terminal, polling, timeout);
    next.hasConnected = true;
    return next;
  }

  /** Sends any request that is safe to repeat. Threads take turns, as they share the deadline. */
  public synchronized String call(String method, String path, String json) {
    deadline = polling.start(GET_TIMEOUT);
    return body(send(method, path, json, false));
  }

  public <T> List<T> list(String path, String filter, String value, Class<T> element) {
    return EngineJson.api()
        .listFromJson(call("GET", filtered(path, filter, value), "").getBytes(UTF_8), element);
  }

  private static String filtered(String path, String filter, String value) {
    return path
        + "?filters="
        + URLEncoder.encode("{\"%s\":[\"%s\"]}".formatted(filter, value), UTF_8);
  }

  /** Empty after any failure. */
  public Optional<List<Service>> tryServicesOf(String stack) {
    return tryGet(filtered("/services", "label", Labels.STACK + "=" + stack))
        .map(json -> EngineJson.api().listFromJson(json, Service.class));
  }

  /** Deletes the logs or the values of a removed stack. */
  public void deleteKept(String stack, String route) {
    deadline = polling.start(GET_TIMEOUT);
    body(send("DELETE", path(stack, route), "", true));
  }

  public List<Service> servicesOf(String stack) {
    return list("/services", "label", Labels.STACK + "=" + stack, Service.class);
  }

  public List<Task> tasksOf(String service) {
    return list("/tasks", "service", service, Task.class);
  }

  /** Sends one short GET for optional details. Returns empty on any failure. */
  public Optional<byte[]> tryGet(String path) {
    return connection.tryGet(path, polling.minTimeout());
  }

  /** Returns the lines of a log, or none after any failure. */
  public List<String> tryLog(String path) {
    return tryGet(path).map(StackApi::demultiplex).orElse("").lines().toList();
  }

  private HttpAnswer read(String method, String stack, String route, String json) {
    if (!mayHaveWritten) {
      deadline = polling.start(Collections.min(List.of(timeout, timeoutOf(method))));
    }
    return send(method, path(stack, route), json, false);
  }

  private static String path(String stack, String route) {
    return Paths.STACKS + "/" + stack + "/" + route;
  }

  private static Duration timeoutOf(String method) {
    return method.equals("GET") ? GET_TIMEOUT : POST_TIMEOUT;
  }

  private HttpAnswer send(String method, String path, String json, boolean writes) {
    // An election or a restart is over sooner than a message about it would help.
    long quietUntil = System.nanoTime() + polling.pause().multipliedBy(QUIET_POLLS).toNanos();
    for (boolean said = false; ; ) {
      String problem;
      try {
        HttpAnswer answer =
            connection.send(method, path, json, deadline.requestTimeout(timeoutOf(method)));
        mayHaveWritten |= writes && answer.status() / 100 != 4;
        boolean retry = answer.status() >= 500 && isTransient(ErrorResponse.of(answer));
        if (!hasConnected && !writes) {
          // After the first answer, which has waited for a login or reported a wrong address.
          connection.requireRelease(polling.minTimeout());
        }
        hasConnected = true;
        if (!retry) {
          return answer;
        }
        ErrorResponse error = ErrorResponse.of(answer);
        problem = error.lacksLeader() ? NO_LEADER : error.plain();
      } catch (IOException e) {
        mayHaveWritten |= writes;
        problem = "no answer from " + swarm() + " (" + e.getMessage() + ")";
        if (!hasConnected) {
          throw connection.unreachable(e);
        }
      }
      if (!deadline.awaitNextPoll()) {
        throw new Failure("timed out: " + problem);
      }
      if (!said && System.nanoTime() - quietUntil > 0) {
        said = true;
        terminal.printErr("waiting: " + problem);
      }
    }
  }

  /** A 503 at first contact means a worker or a locked node; later, a restarting manager. */
  private boolean isTransient(ErrorResponse error) {
    return TRANSIENT.matcher(error.getMessage()).find() || (hasConnected && error.status() >= 502);
  }

  private String body(HttpAnswer answer) {
    if (answer.isSuccess()) {
      return new String(answer.body(), UTF_8);
    }
    ErrorResponse error = ErrorResponse.of(answer);
    if (connection.isOtherProduct(error, polling.minTimeout())) {
      throw new Failure(
          connection.notWaggle()
              + ". For Docker's own swarm use docker stack deploy, or move it with waggle import");
    }

    List<Note> notes = notes(answer);
    terminal.printErr(notes);
    requireNoError(notes);
    throw Failure.of(error);
  }

  public static void requireNoError(List<Note> notes) {
    long errors = notes.stream().filter(Note::isError).count();
    if (errors > 0) {
      throw new Failure("refused because of " + Words.count(errors, "error"));
    }
  }

  /** Strips Docker's stream headers. The log of a task with a TTY has none. */
  private static String demultiplex(byte[] log) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    ByteBuffer frames = ByteBuffer.wrap(log);
    int at = 0;
    while (at + FRAME_HEADER <= log.length && (frames.getInt(at) & 0xfcffffff) == 0) {
      int size =
          Math.min(frames.getInt(at + 4) & Integer.MAX_VALUE, log.length - at - FRAME_HEADER);
      text.write(log, at + FRAME_HEADER, size);
      at += FRAME_HEADER + size;
    }
    text.write(log, at, log.length - at);
    return text.toString(UTF_8);
  }
}
