package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The commands and files of {@code docs/backup.md}. */
final class BackupManual {
  private BackupManual() {}

  /** Returns the first code block after the heading that begins with these words. */
  static String block(String heading, String first) throws IOException {
    String page = Files.readString(Path.of("../docs/backup.md"));
    assertThat(page).contains(heading);
    int start = page.indexOf("\n\n    " + first, page.indexOf(heading)) + 2;
    assertThat(start).as(first).isGreaterThan(1);
    return page.substring(start, page.indexOf("\n\n", start))
        .stripIndent()
        .replace("$X", ExampleSwarm.EXAMPLES.toString());
  }

  /** Returns the section's jobs, without scheduled runs that would change the snapshots. */
  static String jobs(String heading) throws IOException {
    return block(heading, "services:")
        .replaceAll("extends: .*", "$0\n    deploy: {labels: {dev.waggle.cron: '0 0 29 2 *'}}");
  }
}
