package dev.waggle.agent.app.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogQuestion;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LogSenderTest {
  private static final LogSelection FOLLOW = new LogSelection(true, true, true, 0, 0);
  private static final TaskId LOUD = new TaskId("a".repeat(25));
  private static final TaskId QUIET = new TaskId("b".repeat(25));
  private static final int POLLS = 1_000;

  @TempDir private Path scratch;
  private int loudPolls;
  private int quietPolls;

  @Test
  void a_quiet_task_is_checked_but_far_less_often_than_one_that_floods() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket manager = new Socket(listener.getInetAddress(), listener.getLocalPort());
        Socket call = listener.accept()) {
      TaskOutput loud =
          _ -> {
            if (++loudPolls == POLLS) {
              manager.shutdownOutput();
            }
            return loudPolls % 10 == 0 ? ReadResult.IDLE : ReadResult.DATA;
          };
      TaskOutput quiet =
          _ -> {
            quietPolls++;
            return ReadResult.IDLE;
          };
      manager.getOutputStream().write(new LogQuestion(QUIET, FOLLOW).encoded());
      manager.getOutputStream().write(new LogQuestion(LOUD, FOLLOW).encoded());

      new LogSender((task, _) -> Optional.of(task.task().equals(LOUD) ? loud : quiet), scratch)
          .answer(new NodeId("n".repeat(25)), call);
    }

    assertThat(quietPolls).isBetween(2, POLLS / 5);
  }

  @Test
  void lines_that_are_not_followed_come_by_time_though_logs_are_many_slow_or_long()
      throws Exception {
    int tasks = 100;
    List<Long> times = new ArrayList<>();
    long bytes = 0;
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket manager = new Socket(listener.getInetAddress(), listener.getLocalPort());
        Socket call = listener.accept()) {
      LogSender sender =
          new LogSender(
              (task, _) -> Optional.of(threeLines(Integer.parseInt(task.task().value()))), scratch);
      FutureTask<Boolean> answered =
          new FutureTask<>(() -> {
            sender.answer(new NodeId("n".repeat(25)), call);
            return true;
          });
      new Thread(answered).start();
      for (int i = tasks; i > 0; i--) {
        manager
            .getOutputStream()
            .write(
                new LogQuestion(
                        new TaskId(String.format(Locale.ROOT, "%025d", i)),
                        new LogSelection(false, true, false, 0, LogSelection.ALL),
                        i == 1 ? LogQuestion.Order.SORTED_LAST : LogQuestion.Order.SORTED)
                    .encoded());
      }
      ByteBuffer heard = ByteBuffer.allocate(1 << 20).limit(0);
      for (int ends = 0; ends < tasks; ) {
        Optional<LogFrame> logFrame = LogFrame.decode(heard);
        if (logFrame.isEmpty()) {
          int at = heard.limit();
          heard.limit(at + manager.getInputStream().read(heard.array(), at, 1 << 10));
          continue;
        }
        logFrame.filter(LogFrame::beginsLine).ifPresent(line -> times.add(line.nanos()));
        bytes += logFrame.get().text().remaining();
        ends += logFrame.get().kind() == LogFrame.Kind.END ? 1 : 0;
      }
      manager.shutdownOutput();
      answered.get();
    }

    assertThat(times).hasSize(3 * tasks).isSorted();
    assertThat(bytes).isEqualTo(3 * (tasks + 40_000));
  }

  /** Returns lines with timestamps n, 1,000 + n and 2,000 + n, with a pause before each. */
  private static TaskOutput threeLines(int n) {
    AtomicInteger reads = new AtomicInteger();
    return sink -> {
      int read = reads.getAndIncrement();
      if (read % 2 == 0) {
        return read == 6 ? ReadResult.ENDED : ReadResult.IDLE;
      }
      sink.write(
          true, read / 2 * 1_000L + n, "", UTF_8.encode("x".repeat(n == 7 ? 40_000 : 0) + "\n"));
      return ReadResult.DATA;
    };
  }
}
