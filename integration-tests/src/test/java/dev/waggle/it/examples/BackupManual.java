package dev.waggle.it.examples;

import java.io.IOException;
import java.util.List;

/** The commands and files of {@code docs/guides/backup.md}. */
final class BackupManual {
  private static final Manual PAGE = new Manual("guides/backup.md");

  private BackupManual() {}

  /** Returns the first code block after the heading that begins with these words. */
  static String block(String heading, String first) throws IOException {
    return PAGE.block(heading, first);
  }

  static List<String> commands(String heading) throws IOException {
    return PAGE.commands(heading);
  }

  /** Returns a script that runs both jobs, and lists their snapshots. */
  static String backUpAndList() throws IOException {
    return String.join("\n", commands("## Back up now"))
        + "\n"
        + String.join("\n", commands("## See your backups"));
  }

  /** Returns the section's jobs, without scheduled runs that would change the snapshots. */
  static String jobs(String heading) throws IOException {
    return block(heading, "services:")
        .replaceAll(
            "(x-waggle-backup: )(\\w+)",
            "$1{every: $2, job: {deploy: {labels: {dev.waggle.cron: '0 0 29 2 *'}}}}");
  }
}
