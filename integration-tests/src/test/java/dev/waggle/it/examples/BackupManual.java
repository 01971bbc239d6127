package dev.waggle.it.examples;

import java.io.IOException;

/** The commands and files of {@code docs/guides/backup.md}. */
final class BackupManual {
  private BackupManual() {}

  /** Returns the first code block after the heading that begins with these words. */
  static String block(String heading, String first) throws IOException {
    return new Manual("guides/backup.md").block(heading, first);
  }

  /** Returns the section's jobs, without scheduled runs that would change the snapshots. */
  static String jobs(String heading) throws IOException {
    return block(heading, "services:")
        .replaceAll("extends: .*", "$0\n    deploy: {labels: {dev.waggle.cron: '0 0 29 2 *'}}");
  }
}
