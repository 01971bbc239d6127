package dev.waggle.dist;

import java.time.LocalDate;

/** The manual page: all of {@code waggle help} as roff, and what only an installation has. */
final class ManualPage {
  private static final String END =
      """
      .SH FILES
      .TP
      .I /etc/default/waggle
      The environment of
      .BR waggle.service ,
      which runs
      .B waggle node
      as root.
      .TP
      .I /var/lib/waggle
      The data directory. Removing the package keeps it, and purging the package deletes it.
      .TP
      .I /var/lib/waggle/waggle.sock
      The API socket. The unit gives it to the group docker, whose members are in effect root on every node.
      .TP
      .IR /var/cache/waggle ", " \\(ti/.cache/waggle
      The class archives of root and of other users. They can be deleted at any time.
      .TP
      .IR /var/backups/waggle ", " /etc/waggle\\-backup.passphrase
      The backups of
      .BR waggle\\-backup.timer ,
      which is off until you enable it, and the passphrase that you give it. A purge keeps both.
      .SH EXAMPLES
      .EX
      systemctl enable \\-\\-now waggle
      export DOCKER_HOST=unix:///var/lib/waggle/waggle.sock
      docker swarm init
      .EE
      .SH SEE ALSO
      .BR docker (1),
      .I /usr/share/doc/waggle/README.md
      """;

  private ManualPage() {}

  static String of(Help help, String version, LocalDate date) {
    StringBuilder page = new StringBuilder();
    page.append(".TH WAGGLE 1 %s \"Waggle %s\"\n.nh\n.ad l\n".formatted(date, version));
    page.append(".SH NAME\nwaggle \\- ").append(line(help.paragraphs().get(0).prose()));
    page.append(".SH SYNOPSIS\n.B waggle\n.I command\n.RI [ options ]\n.SH COMMANDS\n");
    for (Help.Paragraph paragraph : help.paragraphs().subList(1, help.paragraphs().size())) {
      if (paragraph.rows().isEmpty()) {
        page.append(heading(paragraph.prose())).append(line(paragraph.prose()));
      }
      for (Help.Row row : paragraph.rows()) {
        page.append(".TP\n.B ").append(line(row.term())).append(line(row.text()));
      }
    }
    return page.append(END).toString();
  }

  private static String heading(String prose) {
    if (prose.startsWith("Options")) {
      return ".SH OPTIONS\n";
    }
    if (prose.startsWith("Other environment")) {
      return ".SH ENVIRONMENT\n";
    }
    return prose.startsWith("Exit status") ? ".SH EXIT STATUS\n" : ".PP\n";
  }

  private static String line(String text) {
    String plain =
        text.replace("\\", "\\e")
            .replace("-", "\\-")
            .replace("~", "\\(ti")
            .replace("\"", "\\(dq")
            .replace("'", "\\(aq");
    return (plain.startsWith(".") ? "\\&" : "") + plain + "\n";
  }
}
