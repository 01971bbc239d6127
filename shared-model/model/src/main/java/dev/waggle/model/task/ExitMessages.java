package dev.waggle.model.task;

import dev.waggle.model.meta.FrozenText;
import java.util.regex.Pattern;

/** Rewrites Docker's task errors for a container's exit in a plainer form for users. */
public final class ExitMessages {
  public static final String UNHEALTHY = "dockerexec: unhealthy container";

  private static final String EXIT = "task: non-zero exit \\((-?\\d+)\\)";

  /** Matches the exit status of a killed container, which is dropped: it only names the signal. */
  private static final Pattern KILLED =
      Pattern.compile(EXIT + ": (?=out of memory|" + UNHEALTHY + ")");

  private static final Pattern EXITED = Pattern.compile(EXIT);

  private ExitMessages() {}

  /** Rewrites a task's error within a text: cause first, and without Docker's prefixes. */
  public static String plain(String text) {
    return EXITED
        .matcher(KILLED.matcher(text).replaceFirst(""))
        .replaceFirst("exit status $1")
        .replace(UNHEALTHY + ": the health check", FrozenText.CHECK_FAILED.text() + ": it")
        .replace(UNHEALTHY, FrozenText.CHECK_FAILED.text());
  }
}
