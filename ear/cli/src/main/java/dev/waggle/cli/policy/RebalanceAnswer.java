package dev.waggle.cli.policy;

import dev.waggle.cli.command.Page;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.Label;
import java.util.List;

/** What {@code waggle explain --rebalance} prints of the manager's {@code RebalanceReport}. */
record RebalanceAnswer(
    boolean enabled,
    List<MoveRow> underWay,
    List<MoveRow> next,
    List<Staying> staying,
    int moreServices) {
  record MoveRow(String service, long slot, String from, String to, boolean asked) {
    String line() {
      return service + "." + slot + " from " + from + " to " + to;
    }
  }

  record Staying(String service, String why) {}

  List<String> lines() {
    Page page =
        new Page(
            enabled
                ? "Rebalancing is on for all services that are safe to move."
                : "Rebalancing is off, except for services with the label "
                    + Label.REBALANCE.key()
                    + "=auto.");
    if (underWay.isEmpty() && next.isEmpty()) {
      page.paragraph("No task is to move.");
    }
    page.section("Moving now", underWay.stream().map(MoveRow::line));
    page.section(
        "Next, once task and node have been steady for a minute",
        next.stream().filter(MoveRow::asked).map(MoveRow::line));
    page.section(
        "Would move after \"waggle settings rebalance=on\"",
        next.stream().filter(move -> !move.asked()).map(MoveRow::line));
    page.section("Staying", staying.stream().map(one -> one.service() + ": " + one.why()));
    if (moreServices > 0) {
      page.paragraph(Words.count(moreServices, "more service", "is", "are") + " not listed.");
    }
    return page.lines();
  }
}
