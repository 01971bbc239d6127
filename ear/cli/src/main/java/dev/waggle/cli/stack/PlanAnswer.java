package dev.waggle.cli.stack;

import dev.waggle.cli.command.Page;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Words;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.ValuePlan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The manager's plan, and how it is printed. */
record PlanAnswer(StackPlan stack, Forecast forecast) {
  record Forecast(
      boolean empty,
      List<String> summary,
      List<Tasks> services,
      int servicesTotal,
      List<Wait> waiting,
      List<String> warnings) {}

  record Tasks(String name, int start, int stop) {
    String line() {
      int replaced = Math.min(start, stop);
      return name
          + ": "
          + Stream.of(
                  replaced + " to restart",
                  (start - replaced) + " to start",
                  (stop - replaced) + " to stop")
              .filter(part -> !part.startsWith("0"))
              .collect(Collectors.joining(", "));
    }
  }

  record Wait(String service, int count, String why) {
    String line() {
      return Words.count(count, "task") + " of " + service + ": " + why;
    }
  }

  static PlanAnswer of(String json) {
    return EngineJson.api().fromJson(json, PlanAnswer.class);
  }

  boolean hasChanges() {
    return !stack.changes().isEmpty();
  }

  List<String> lines() {
    Page page =
        new Page(
            "Plan for %s, revision %s%s%s:%s"
                .formatted(
                    stack.stack(),
                    stack.revision(),
                    stack.target().map(number -> ", back to revision " + number).orElse(""),
                    stack.dialect() == Dialect.DOCKER ? ", in dialect docker" : "",
                    hasChanges() ? "" : " no changes."));
    rows(stack.changes()).forEach(page::row);
    stack.values().ifPresent(values -> page.section("Values", valueLines(values)));
    if (hasChanges()) {
      page.section(
          "Data",
          stack.data().stream()
              .map(line ->
                  line.name() + ": " + line.text() + line.backup().map("; "::concat).orElse("")));
      page.section(
          "Tasks",
          forecast.services().stream()
              .filter(one -> one.start() + one.stop() > 0)
              .map(Tasks::line));
      page.more(forecast.servicesTotal() - forecast.services().size(), "service");
      page.section("Would wait", forecast.waiting().stream().map(Wait::line));
      page.section("Take care", forecast.warnings().stream());
      page.paragraph(totals());
    }
    List<String> lines = new ArrayList<>(page.lines());
    if (hasChanges() && !forecast.empty()) {
      lines.addAll(forecast.summary());
    }
    if (!stack.useData().isEmpty()) {
      lines.add("This plan needs --use-data " + String.join(",", stack.useData()));
    }
    return lines;
  }

  /** One line for each kind of change and its source, since a first deploy may bring a hundred. */
  private static Stream<String> valueLines(ValuePlan values) {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    for (ValuePlan.Change change : values.changes()) {
      String verb =
          switch (change.action()) {
            case CREATE -> "added";
            case REMOVE -> "removed";
            case UPDATE, RUN, RETRY -> "changed";
          };
      groups
          .computeIfAbsent((verb + " " + change.source()).strip(), _ -> new ArrayList<>())
          .add(change.name());
    }
    groups.put("not used by any service", values.unused());
    groups.put("kept", values.kept());
    groups.values().removeIf(List::isEmpty);
    return groups.entrySet().stream()
        .map(group -> group.getKey() + ": " + String.join(", ", group.getValue()));
  }

  private String totals() {
    Map<StackPlan.Action, Integer> counts = new EnumMap<>(StackPlan.Action.class);
    stack.changes().forEach(change -> counts.merge(change.action(), 1, Integer::sum));
    List<String> parts = new ArrayList<>();
    counts.forEach((action, count) -> parts.add(count + " to " + action.apiName()));
    if (stack.unchanged() > 0) {
      parts.add(Words.count(stack.unchanged(), "service") + " unchanged");
    }
    return String.join(", ", parts) + ".";
  }

  static List<String> rows(List<StackPlan.Change> changes) {
    List<String> rows = new ArrayList<>();
    for (StackPlan.Change change : changes) {
      String remark =
          switch (change.action()) {
            case RUN -> " runs again";
            case RETRY -> " is tried again";
            default -> "";
          };
      rows.add(sign(change.action()) + change.type() + " " + change.name() + remark);
      change
          .fields()
          .forEach(field -> rows.add("    " + sign(field.action()) + field.name() + values(field)));
    }
    return rows;
  }

  private static String values(StackPlan.Field field) {
    String values =
        Stream.concat(field.from().stream(), field.to().stream())
            .collect(Collectors.joining(" -> "));
    return values.isEmpty()
        ? ""
        : ": " + values.replaceAll("(@sha256:\\p{XDigit}{12})\\p{XDigit}{52}", "$1");
  }

  private static String sign(StackPlan.Action action) {
    return switch (action) {
      case CREATE -> "+ ";
      case UPDATE -> "~ ";
      case REMOVE -> "- ";
      case RUN, RETRY -> "> ";
    };
  }
}
