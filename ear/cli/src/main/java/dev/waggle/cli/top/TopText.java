package dev.waggle.cli.top;

import dev.waggle.cli.command.Columns;
import dev.waggle.model.meta.Words;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.UsageAnswer.NodeUsage;
import dev.waggle.model.usage.UsageAnswer.ServiceUsage;
import dev.waggle.model.usage.UsageAnswer.TaskUsage;
import dev.waggle.model.usage.UsageFigure;
import dev.waggle.model.usage.UsageHint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The tables of {@code waggle top}, and the hints below them. */
final class TopText {
  private static final String MISSING = "-";

  private final List<String> lines = new ArrayList<>();

  private TopText() {}

  static List<String> of(UsageAnswer usage, TopQuery query) {
    TopText text = new TopText();
    text.nodes(usage.nodes());
    text.more(usage.moreNodes(), "node");
    text.services(usage.services());
    text.more(usage.moreServices(), "service");
    text.tasks(usage.tasks());
    text.more(usage.moreTasks(), "task");
    if (query.showsTasks() && usage.tasks().isEmpty()) {
      text.paragraph("No running tasks.");
    } else if (usage.services().isEmpty()) {
      text.paragraph("No services.");
    }
    text.hints(usage.services(), true);
    text.hints(usage.services(), false);
    return text.lines;
  }

  private void nodes(List<NodeUsage> nodes) {
    table(
        "NODE TASKS CPUS RESERVED TOTAL MEMORY RESERVED TOTAL DISK",
        1,
        nodes.stream().map(TopText::row));
    nodes.forEach(node -> node.missing().ifPresent(why -> lines.add(node.name() + ": " + why)));
  }

  private void services(List<ServiceUsage> services) {
    boolean scale = services.stream().anyMatch(service -> service.autoscale().isPresent());
    table(
        "SERVICE TASKS CPUS RESERVED LIMIT MEMORY RESERVED LIMIT" + (scale ? " AUTOSCALE" : ""),
        1,
        services.stream().map(TopText::row));
    for (ServiceUsage service : services) {
      if (service.measured() > 0 && service.measured() < service.running()) {
        lines.add(
            "%s: only %s figures"
                .formatted(
                    service.name(),
                    Words.of(service.measured(), service.running(), "task", "has", "have")));
      }
    }
  }

  private void tasks(List<TaskUsage> tasks) {
    table(
        "TASK NODE CPUS RESERVED LIMIT MEMORY RESERVED LIMIT",
        2,
        tasks.stream()
            .map(task -> row(task.name(), task.nodeName(), task.cpu(), task.memory(), "none")));
  }

  private static List<String> row(NodeUsage node) {
    List<String> cells = row(node.name(), "" + node.running(), node.cpu(), node.memory(), "none");
    cells.add(
        node.disk()
            .map(disk -> Words.bytesOf(disk.usedBytes(), disk.totalBytes()))
            .orElse(MISSING));
    return cells;
  }

  private static List<String> row(ServiceUsage service) {
    // Without a task the answer does not say whether the service reserves anything.
    String unset = service.running() == 0 ? MISSING : "none";
    List<String> cells =
        row(service.name(), "" + service.running(), service.cpu(), service.memory(), unset);
    cells.add(service.autoscale().orElse(""));
    return cells;
  }

  private static List<String> row(
      String name, String second, UsageFigure cpu, UsageFigure memory, String unset) {
    List<String> cells = new ArrayList<>(List.of(name, second));
    cells.addAll(cells(cpu, TopText::cpus, unset));
    cells.addAll(cells(memory, Words::bytes, unset));
    return cells;
  }

  private static List<String> cells(UsageFigure figure, LongFunction<String> unit, String unset) {
    return List.of(
        cell(figure.used(), unit, MISSING),
        cell(figure.reserved(), unit, unset),
        cell(figure.limit(), unit, unset));
  }

  private static String cell(OptionalLong value, LongFunction<String> unit, String otherwise) {
    return value.isPresent() ? unit.apply(value.getAsLong()) : otherwise;
  }

  /** Always two decimals, so that the points of a column align. */
  private static String cpus(long nanoCpus) {
    double cpus = nanoCpus / 1e9;
    return cpus > 0 && cpus < 0.01 ? "<0.01" : String.format(Locale.ROOT, "%.2f", cpus);
  }

  /** The first {@code names} columns are aligned left. Left out if it has no rows. */
  private void table(String heading, int names, Stream<List<String>> body) {
    List<String> rows = Columns.of(heading, names, body);
    if (!rows.isEmpty()) {
      paragraph(rows.toArray(String[]::new));
    }
  }

  private void more(int count, String noun) {
    if (count > 0) {
      lines.add(
          "and %s: --limit shows up to %s"
              .formatted(Words.count(count, "more " + noun), TopQuery.MAX_ROWS));
    }
  }

  private void hints(List<ServiceUsage> services, boolean urgent) {
    for (ServiceUsage service : services) {
      for (UsageHint hint : service.hints()) {
        if (hint.urgent() == urgent) {
          paragraph(
              (urgent ? "Warning" : "Hint") + " for " + service.name() + ": " + hint.text(),
              String.join(
                  " ", "  docker service update", hint.option(), hint.value(), service.name()));
        }
      }
    }
  }

  private void paragraph(String... text) {
    if (!lines.isEmpty()) {
      lines.add("");
    }
    lines.addAll(List.of(text));
  }
}
