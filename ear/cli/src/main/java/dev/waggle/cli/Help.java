package dev.waggle.cli;

import java.util.List;
import java.util.ResourceBundle;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The help. {@code bin/waggle} prints it from {@code docs/reference/commands.md}, a generated copy.
 */
public final class Help {
  private static final ResourceBundle TEXTS = ResourceBundle.getBundle("dev.waggle.cli.help");

  private Help() {}

  /** All groups and commands. The first topic is empty: the overview. */
  public static List<String> topics() {
    return Waggle.commandsIn("").stream()
        .flatMap(
            name -> Stream.of("", name.split(" ", 2)[0], name.replaceFirst(" \\S+$", ""), name))
        .distinct()
        .toList();
  }

  public static String of(String topic) {
    StringBuilder list = new StringBuilder();
    for (String name : Waggle.commandsIn(topic)) {
      list.append("  %-16s%s\n".formatted(name, TEXTS.getString(name + ".usage.header")));
    }
    String commands = "Commands (for options and examples: waggle help COMMAND):\n" + list;
    if (!Waggle.commands().containsKey(topic)) {
      return topic.isEmpty() ? TEXTS.getString("overview").formatted(commands) : commands;
    }
    CommandSpec model = Waggle.model(topic).resourceBundle(TEXTS);
    CommandLine.Model.UsageMessageSpec usage = model.usageMessage().abbreviateSynopsis(true);
    usage
        .synopsisHeading("%nUsage: waggle ")
        .descriptionHeading(usage.description().length == 0 ? "" : "%n");
    usage.parameterListHeading("%nArguments:%n").optionListHeading("%nOptions:%n");
    String examples = TEXTS.getString(topic + ".usage.footer").indent(2);
    usage.sectionMap().remove("footer"); // picocli would wrap the examples
    String text = model.commandLine().getUsageMessage(CommandLine.Help.Ansi.OFF).stripTrailing();
    return text + "\n\nExamples:\n" + examples + (list.isEmpty() ? "" : "\n" + commands);
  }
}
