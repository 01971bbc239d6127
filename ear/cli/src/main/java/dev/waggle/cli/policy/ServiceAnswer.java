package dev.waggle.cli.policy;

import dev.waggle.cli.command.Page;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code waggle explain SERVICE} prints of the manager's {@code ServiceReport}. */
record ServiceAnswer(
    Named service,
    String summary,
    Optional<String> why,
    Optional<Failing> failing,
    List<String> help,
    List<NodeRow> nodes,
    int moreNodes,
    List<TaskRow> slots,
    int moreSlots,
    List<Policy> policies) {
  record Named(String name) {}

  record Failing(Instant since) {}

  record NodeRow(Named node, String text) {}

  record TaskRow(
      String name,
      String state,
      Optional<String> node,
      Optional<String> why,
      Optional<String> chain) {
    Stream<String> lines() {
      String first =
          name
              + node.map(at -> " on " + at).orElse("")
              + ": "
              + (state.equals("waiting") ? "pending" : state)
              + why.map(text -> " (" + text + ")").orElse("");
      return Stream.concat(Stream.of(first), chain.map(tries -> "  " + tries).stream());
    }
  }

  record Policy(String policy, String summary, List<Fact> facts) {}

  record Fact(String text, Optional<Instant> at, boolean trouble) {
    String line() {
      return (trouble ? "! " : "- ")
          + at.map(time -> time.truncatedTo(ChronoUnit.SECONDS) + "  ").orElse("")
          + text;
    }
  }

  List<String> lines() {
    Page page = new Page(service.name() + ": " + summary);
    why.ifPresent(page::row);
    failing.ifPresent(
        loop -> page.row("Failing since " + loop.since().truncatedTo(ChronoUnit.SECONDS) + "."));
    page.section("What would help", help.stream());
    for (Policy one : policies) {
      page.paragraph(one.policy() + ": " + one.summary());
      one.facts().forEach(fact -> page.row(fact.line()));
    }
    page.section(
        "Tasks that do not run, or follow a failure", slots.stream().flatMap(TaskRow::lines));
    page.more(moreSlots, "task");
    page.section(
        "Nodes, for one more task",
        nodes.stream().map(one -> one.node().name() + ": " + one.text()));
    page.more(moreNodes, "node");

    return page.lines();
  }
}
