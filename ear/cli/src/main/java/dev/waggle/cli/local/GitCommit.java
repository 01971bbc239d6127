package dev.waggle.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.waggle.cli.command.Caller;
import dev.waggle.model.meta.Printable;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks git for the commit of a directory. No program that the repository names is run. */
public record GitCommit(Caller caller, Path directory, Duration limit) {
  private static final int MAX_OUTPUT = 1 << 20;

  /** Gives {@code 3f2a1c9-dirty Subject (Author)}, or nothing if git fails or is too slow. */
  public CompletableFuture<String> describe() {
    return CompletableFuture.supplyAsync(this::read, Threads.perTask("waggle-git"))
        .orTimeout(limit.toMillis(), MILLISECONDS)
        .exceptionally(_ -> "");
  }

  private String read() {
    git("rev-parse HEAD:./"); // fails in a directory that the commit lacks
    // "status" would run filters on changed files. A name that -c cannot take gives no message.
    StringBuilder noFilters = new StringBuilder();
    for (String key : git("config --list --name-only").split("\n", -1)) {
      if (key.matches("filter\\.[\\w.-]+")) {
        noFilters.append("-c " + key + "= ");
      } else if (key.startsWith("filter.")) {
        return "";
      }
    }
    String changes = git(noFilters + "status --porcelain -unormal --ignore-submodules=dirty");
    String format = "%h" + (changes.isEmpty() ? "" : "-dirty") + "%x20%s%x20(%an)";
    String line = git("log -1 --no-show-signature --encoding=UTF-8 --format=" + format);
    return Printable.cut(Printable.line(line), 200);
  }

  private String git(String words) {
    // Without optional locks git writes no index, and so runs no hook.
    String line = "git --no-optional-locks -c core.fsmonitor= " + words;
    ProcessBuilder command = new ProcessBuilder(line.split(" ")).directory(directory.toFile());
    command.environment().clear();
    command.environment().putAll(caller.environment());
    command.environment().keySet().removeAll(List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
    command.environment().put("GIT_ALLOW_PROTOCOL", ""); // a partial clone would fetch
    try {
      Process git = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      Runtime.getRuntime().addShutdownHook(new Thread(git.toHandle()::destroy));
      CompletableFuture.delayedExecutor(limit.toMillis(), MILLISECONDS, Runnable::run)
          .execute(git.toHandle()::destroy);
      String output = new String(git.getInputStream().readNBytes(MAX_OUTPUT), UTF_8);
      if (git.onExit().join().exitValue() != 0) {
        throw new IOException("git has failed");
      }
      return output.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
