package dev.waggle.agent.app.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.LogTime;
import dev.waggle.protocol.logs.SearchFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A node's keeper of logs on a real directory, with a scripted engine, clock and free space. */
final class LoggingNode implements TaskOutput.Source, AutoCloseable {
  /** The engine fails at a line with this text, as at a file that a power cut has damaged. */
  static final String DAMAGED = "\0";

  /** The stream ends at a line with this text, as if the engine had died. */
  static final String CUT = "\1";

  /** The time is in seconds since the tasks were created. */
  record Line(long time, String text) {}

  final Map<TaskId, List<Line>> containers = new ConcurrentHashMap<>();
  final Map<TaskId, LocalTask> tasks = new TreeMap<>();
  final AtomicInteger wholeReads = new AtomicInteger();
  volatile Instant now = TestTasks.THEN.plus(Duration.ofHours(1));
  volatile long freeBytes = Long.MAX_VALUE;
  volatile boolean engineIsDown;
  final AtomicInteger refusals = new AtomicInteger();
  Duration timePerLine = Duration.ZERO;
  volatile Optional<TaskOutput.Rotation> rotation = Optional.empty();
  List<Path> awaitedSpace = List.of();
  LogKeeper keeper;
  private final Path data;

  LoggingNode(Path data) {
    this.data = data;
    keeper = start();
  }

  private LogKeeper start() {
    DiskPressure disk = new DiskPressure(data, _ -> OptionalLong.of(freeBytes));
    LogKeeper started = new LogKeeper(data, this, () -> now, disk);
    started.onMember(TestTasks.NODE);
    return started;
  }

  void restart() {
    keeper.close();
    keeper = start();
  }

  /** Adds a task of the stack shop, whose slot is its number. */
  LocalTask run(int number, String service, TaskState state, List<Line> lines) {
    LocalTask plain = TestTasks.local(number, TaskState.RUNNING, state);
    LocalTask task =
        plain.withAssigned(
            plain
                .assigned()
                .withServiceName(service)
                .withServiceLabels(Map.of(Labels.STACK, "shop")));
    tasks.put(task.id(), task);
    containers.put(task.id(), lines);
    return task;
  }

  void remove(LocalTask task) {
    keeper.beforeRemoval(task, () -> {});
    containers.remove(task.id());
    tasks.remove(task.id());
  }

  void stepUntil(BooleanSupplier condition) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(10))
        .ignoreException(UncheckedIOException.class)
        .until(() -> {
          keeper.step(Map.copyOf(tasks), awaitedSpace);
          return condition.getAsBoolean();
        });
  }

  List<Path> files() {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(path -> path.toString().endsWith(".gz")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> search() throws IOException {
    return search(
        new LogSearch.Lines(0, LogSearch.Lines.NO_END, "", false, 0, 0), LogSelection.ALL);
  }

  /** Returns lines as {@code web.1 text}, with a star if the task has ended, and then warnings. */
  List<String> search(LogSearch.Lines lines, long tail) throws IOException {
    return search(new LogSearch(Optional.of("shop"), List.of(), List.of(), lines, tail, List.of()));
  }

  List<String> search(LogSearch search) throws IOException {
    keeper.step(Map.copyOf(tasks), awaitedSpace);
    List<String> found = new ArrayList<>();
    NodeSearch.Output out =
        new NodeSearch.Output() {
          @Override
          public void send(SearchFrame frame) {
            String[] label = frame.label().split(" ", -1);
            String mark = frame.hasEnded() ? "* " : " ";
            found.add(label[0] + "." + label[1] + mark + UTF_8.decode(frame.line().text()));
          }

          @Override
          public void onProgress() {}
        };
    found.addAll(
        new NodeSearch(TestTasks.NODE, search, keeper, this, new ReentrantLock(), out).run());
    return found;
  }

  static long nanos(long time) {
    return LogTime.nanos(TestTasks.THEN.plusSeconds(time));
  }

  @Override
  public Optional<TaskOutput> output(TaskRef task, LogSelection selection) {
    if (engineIsDown) {
      refusals.incrementAndGet();
      throw EngineFailure.temporary("connection refused");
    }
    List<Line> all = containers.getOrDefault(task.task(), List.of());
    wholeReads.addAndGet(selection.tail() < 0 ? 1 : 0);
    Iterator<Line> rest =
        all.stream()
            .skip(selection.tail() < 0 ? 0 : Math.max(0, all.size() - selection.tail()))
            .filter(line -> nanos(line.time()) >= selection.sinceNanos())
            .iterator();
    return Optional.of(sink -> {
      if (!rest.hasNext()) {
        return ReadResult.ENDED;
      }
      Line line = rest.next();
      if (line.text().equals(CUT)) {
        return ReadResult.ENDED;
      }
      if (!timePerLine.isZero()) {
        now = now.plus(timePerLine);
      }
      if (line.text().equals(DAMAGED)) {
        throw new IOException("invalid character");
      }
      sink.write(false, nanos(line.time()), "", UTF_8.encode(line.text() + "\n"));
      return ReadResult.DATA;
    });
  }

  @Override
  public void close() {
    keeper.close();
  }

  @Override
  public Optional<TaskOutput.Rotation> rotation(TaskRef task) {
    return rotation;
  }
}
