package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Sends signals with {@code kill}, because Java can send only SIGTERM and SIGKILL. */
final class Signals {
  private Signals() {}

  /**
   * Sends a signal to processes; those that have ended in the meantime are passed over.
   *
   * @param signal name without SIG, or number
   */
  static void send(String signal, Collection<Long> pids) {
    if (pids.isEmpty()) {
      return;
    }
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "kill -s \"$0\" \"$@\" 2>/dev/null", signal));
    pids.forEach(pid -> command.add(Long.toString(pid)));
    try {
      Process kill =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (!kill.waitFor(10, TimeUnit.SECONDS)) {
        kill.destroyForcibly();
      }
    } catch (IOException e) {
      throw EngineFailure.temporary("sending a signal: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    }
  }

  /**
   * Returns the processes in the task's session or with {@code mark} in their environment.
   *
   * @param leader the session leader; empty after its exit, because its pid may be reused
   */
  static List<Long> processesOf(Optional<ProcStat> leader, String mark) {
    List<Long> pids = new ArrayList<>();
    for (ProcStat process : ProcStat.all()) {
      boolean inSession = leader.filter(l -> l.pid() == process.session()).isPresent();
      if (inSession || hasVariable(process.pid(), mark)) {
        pids.add(process.pid());
      }
    }
    return pids;
  }

  private static boolean hasVariable(long pid, String mark) {
    try {
      String environment =
          new String(
              Files.readAllBytes(Path.of("/proc", Long.toString(pid), "environ")),
              StandardCharsets.ISO_8859_1);
      return ("\0" + environment).contains("\0" + mark + "\0");
    } catch (IOException _) {
      return false; // the process has exited, or access is denied
    }
  }
}
