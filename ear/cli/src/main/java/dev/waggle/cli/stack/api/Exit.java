package dev.waggle.cli.stack.api;

import dev.waggle.cli.command.Terminal;
import dev.waggle.model.stack.Note;
import java.util.stream.Stream;

/** The exit statuses that scripts rely on. */
public final class Exit {

  public static final int DONE = 0;

  /** The command failed, and nothing was changed. */
  public static final int REFUSED = 1;

  public static final int FAILED = 3;

  /** The outcome is unknown: a timeout, no answer, or a newer change replaced this one. */
  public static final int UNKNOWN = 4;

  public static final int CHANGES = 5;

  /** As in {@code docker run}: the command did not start, or its end was not seen. */
  public static final int NO_STATUS = 125;

  private Exit() {}

  /** Success needs the digests of the deployed tags. Any other status stays. */
  public static int unlessOutdated(int exit, Stream<Note> notes, Terminal terminal) {
    if (exit != DONE || notes.noneMatch(Note::isDoubt)) {
      return exit;
    }
    terminal.printErr(
        "a registry did not answer, so an image may be outdated: run this again. To keep the deployed images, add --resolve-image changed");
    return UNKNOWN;
  }
}
