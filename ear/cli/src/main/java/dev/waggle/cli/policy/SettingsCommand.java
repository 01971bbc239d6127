package dev.waggle.cli.policy;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.meta.Words;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "settings")
public final class SettingsCommand extends SwarmCommand {
  @Parameters(paramLabel = "SETTING", completionCandidates = Examples.class)
  List<String> changes = new ArrayList<>();

  static final class Examples implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Setting.values()).map(one -> one.word + "=" + one.example).iterator();
    }
  }

  @Override
  public Map<String, String> alternatives() {
    return Map.of(".*", "a setting is like rebalance=on");
  }

  @Override
  public int run(Invocation call) {
    Map<Setting, Object> wanted = parse(changes);
    try (Connection leader = target.localFirst(call)) {
      Setting.Values before = leader.get(Paths.SETTINGS, Setting.Values.class);
      Setting.Values after = wanted.isEmpty() ? before : change(leader, before, wanted);
      table(after).forEach(call.terminal()::print);
      return 0;
    }
  }

  private static Map<Setting, Object> parse(List<String> words) {
    Map<Setting, Object> wanted = new EnumMap<>(Setting.class);
    for (String word : words) {
      String[] parts = word.split("=", 2);
      Setting setting = Setting.byName(parts[0]);
      if (wanted.put(setting, setting.parse(parts.length == 2 ? parts[1] : "")) != null) {
        throw Failure.usage(setting.word + " is given twice");
      }
    }
    return wanted;
  }

  private static Setting.Values change(
      Connection leader, Setting.Values before, Map<Setting, Object> wanted) {
    // Check first, because an older leader would silently ignore unknown settings.
    List<String> unknown = words(wanted, one -> one.valueIn(before).isEmpty());
    if (!unknown.isEmpty()) {
      throw new Failure(
          "the leader runs an older version of Waggle, without "
              + Words.names(unknown)
              + ". Nothing was changed: upgrade all managers");
    }
    Map<String, Object> body = new TreeMap<>();
    wanted.forEach((setting, value) -> body.put(setting.field, value));
    String advice = "the change may have been made, so run this again";
    Setting.Values after = leader.post(Paths.SETTINGS, body, Setting.Values.class, advice);
    // Check again, because an older manager may have become the leader meanwhile.
    List<String> ignored =
        words(wanted, one -> !one.valueIn(after).equals(Optional.ofNullable(wanted.get(one))));
    if (!ignored.isEmpty()) {
      throw new Failure(
          "the leader has ignored "
              + Words.names(ignored)
              + ": upgrade all managers. \"waggle settings\" shows what holds now");
    }
    return after;
  }

  private static List<String> words(Map<Setting, Object> wanted, Predicate<Setting> filter) {
    return wanted.keySet().stream().filter(filter).map(setting -> setting.word).toList();
  }

  private static List<String> table(Setting.Values values) {
    List<String> lines = new ArrayList<>(List.of(row("SETTING", "VALUE", "MEANING")));
    for (Setting one : Setting.values()) {
      lines.add(
          one.valueIn(values)
              .map(value -> row(one.word, Setting.format(value), one.meaning))
              .orElseGet(
                  () -> row(one.word, "-", "not in the leader's version: upgrade all managers")));
    }
    return lines;
  }

  private static String row(String name, String value, String meaning) {
    return "%-13s   %-6s   %s".formatted(name, value, meaning);
  }
}
