package dev.waggle.model.task;

import java.util.regex.Pattern;

/** The messages for a container's exit: Docker's task error, and a plainer form for users. */
public final class ExitMessages {
  public static final String UNHEALTHY = "dockerexec: unhealthy container";
  public static final String SHUT_DOWN = "the engine or its machine was shut down";

  private static final String EXIT = "task: non-zero exit \\((-?\\d+)\\)";

  /** Matches the exit status of a killed container, which is dropped: it only names the signal. */
  private static final Pattern KILLED =
      Pattern.compile(EXIT + ": (?=out of memory|" + UNHEALTHY + ")");

  private static final Pattern EXITED = Pattern.compile(EXIT);

  private ExitMessages() {}

  public static String exit(long status) {
    return "task: non-zero exit (" + status + ")";
  }

  /** Rewrites a task's error within a text: cause first, and without Docker's prefixes. */
  public static String plain(String text) {
    return EXITED
        .matcher(KILLED.matcher(text).replaceFirst(""))
        .replaceFirst("exit status $1")
        .replace(UNHEALTHY + ": the health check", "the health check failed: it")
        .replace(UNHEALTHY, "the health check failed");
  }
}
