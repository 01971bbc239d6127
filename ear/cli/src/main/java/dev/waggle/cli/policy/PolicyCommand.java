package dev.waggle.cli.policy;

import dev.waggle.cli.command.Failure;
import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.Paths;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/** Runs {@code waggle settings} or {@code waggle explain}, and prints all that they say. */
public final class PolicyCommand {
  private PolicyCommand() {}

  /** Takes the socket, the command, and the words that the user typed after it. */
  public static void main(String[] arguments) {
    List<String> words = List.of(arguments).subList(2, arguments.length);
    System.exit(run(Path.of(arguments[0]), arguments[1], words, System.out, System.err));
  }

  static int run(
      Path socket, String command, List<String> words, PrintStream out, PrintStream err) {
    LeaderApi leader = new LeaderApi(socket);
    try {
      List<String> lines =
          command.equals("settings") ? Settings.run(leader, words) : explain(leader, words.get(0));
      lines.forEach(line -> out.println(printable(line)));
      return 0;
    } catch (Failure e) {
      err.println(printable("waggle: " + e.getMessage()));
      return e.status;
    }
  }

  private static List<String> explain(LeaderApi leader, String what) throws Failure {
    if (what.equals("--rebalance")) {
      return leader.get(Paths.REBALANCE, RebalanceAnswer.class).lines();
    }
    if (!what.matches("\\w[\\w.-]*")) {
      throw Failure.usage(what + " is not a name or ID from \"docker service ls\"");
    }
    return leader.get(Paths.EXPLAIN_SERVICE.replace("{id}", what), ServiceAnswer.class).lines();
  }

  /** Tasks and nodes write parts of these texts. And Java prints only ASCII without a locale. */
  private static String printable(String line) {
    return Printable.line(line).replace("→", "->").replace(Printable.MORE, "...");
  }
}
