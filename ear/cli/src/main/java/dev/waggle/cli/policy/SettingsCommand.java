package dev.waggle.cli.policy;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.protocol.Paths;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
      leader.requireRelease(leader.timeout());
      Setting.Values after = wanted.isEmpty() ? before : change(leader, wanted);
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

  private static Setting.Values change(Connection leader, Map<Setting, Object> wanted) {
    Map<String, Object> body = new TreeMap<>();
    wanted.forEach((setting, value) -> body.put(setting.field, value));
    String advice = "the change may have been made, so run this again";
    return leader.post(Paths.SETTINGS, body, Setting.Values.class, advice);
  }

  private static List<String> table(Setting.Values values) {
    List<String> lines = new ArrayList<>(List.of(row("SETTING", "VALUE", "MEANING")));
    for (Setting one : Setting.values()) {
      lines.add(row(one.word, Setting.format(one.valueIn(values)), one.meaning));
    }
    return lines;
  }

  private static String row(String name, String value, String meaning) {
    return "%-13s   %-6s   %s".formatted(name, value, meaning);
  }
}
