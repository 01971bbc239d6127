package dev.waggle.cli.policy;

import dev.waggle.cli.command.Page;
import java.util.List;

/** What {@code waggle explain --nodes} prints of the manager's {@code Outage.OfNodes}. */
record OutagesAnswer(List<Outage> nodes, int moreNodes) {
  record Line(String text) {}

  record Outage(String title, Line managers, List<Line> affected, int total, List<String> notes) {}

  List<String> lines() {
    Page page =
        new Page(
            "What stops if one machine dies. Waggle knows a service's needs only from depends_on.");
    for (Outage outage : nodes) {
      page.paragraph(outage.title() + ":");
      outage.affected().forEach(line -> page.row(line.text()));
      page.more(outage.total() - outage.affected().size(), "row");
      if (outage.total() == 0) {
        page.row("No site or service stops.");
      }
      page.row(outage.managers().text());
    }
    if (moreNodes > 0) {
      page.paragraph(
          "Nodes left out: " + moreNodes + ". Ask for one with \"waggle explain --nodes NODE\".");
    }
    nodes.stream().flatMap(outage -> outage.notes().stream()).distinct().forEach(page::paragraph);
    return page.lines();
  }
}
