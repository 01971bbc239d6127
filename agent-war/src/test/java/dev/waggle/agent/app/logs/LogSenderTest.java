package dev.waggle.agent.app.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.Flow;
import dev.waggle.dispatch.logs.LogQuestion;
import dev.waggle.dispatch.logs.LogWish;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LogSenderTest {
  private static final LogWish FOLLOW = new LogWish(true, true, true, 0, 0);
  private static final TaskId LOUD = new TaskId("a".repeat(25));
  private static final TaskId QUIET = new TaskId("b".repeat(25));
  private static final int LOOKS = 1_000;

  @TempDir private Path scratch;
  private int loudLooks;
  private int quietLooks;

  @Test
  void a_quiet_task_is_looked_at_but_far_less_often_than_one_that_floods() throws IOException {
    try (ServerSocket door = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket manager = new Socket(door.getInetAddress(), door.getLocalPort());
        Socket call = door.accept()) {
      TaskOutput loud =
          sink -> {
            if (++loudLooks == LOOKS) {
              manager.shutdownOutput();
            }
            return loudLooks % 10 == 0 ? Flow.IDLE : Flow.MOVED;
          };
      TaskOutput quiet =
          sink -> {
            quietLooks++;
            return Flow.IDLE;
          };
      manager.getOutputStream().write(new LogQuestion(QUIET, FOLLOW).encoded());
      manager.getOutputStream().write(new LogQuestion(LOUD, FOLLOW).encoded());

      new LogSender((task, wish) -> Optional.of(task.task().equals(LOUD) ? loud : quiet), scratch)
          .answer(new NodeId("n".repeat(25)), call);
    }

    assertThat(quietLooks).isBetween(2, LOOKS / 5);
  }
}
