package dev.waggle.cli;

import dev.waggle.cli.backup.BackupCommand;
import dev.waggle.cli.backup.RejoinCommand;
import dev.waggle.cli.backup.RestoreCommand;
import dev.waggle.cli.client.ClientAddCommand;
import dev.waggle.cli.client.ClientCommands;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Subcommand;
import dev.waggle.cli.console.ConsoleCommand;
import dev.waggle.cli.console.SessionCommands;
import dev.waggle.cli.doctor.DoctorCommand;
import dev.waggle.cli.image.ImageCommands;
import dev.waggle.cli.migrate.ImportCommand;
import dev.waggle.cli.policy.ExplainCommand;
import dev.waggle.cli.policy.SettingsCommand;
import dev.waggle.cli.site.SiteCommand;
import dev.waggle.cli.stack.ConfigCommand;
import dev.waggle.cli.stack.CopyCommand;
import dev.waggle.cli.stack.DeployCommand;
import dev.waggle.cli.stack.DockerStackCommand;
import dev.waggle.cli.stack.DownCommand;
import dev.waggle.cli.stack.ExportCommand;
import dev.waggle.cli.stack.HistoryCommand;
import dev.waggle.cli.stack.PlanCommand;
import dev.waggle.cli.stack.RollbackCommand;
import dev.waggle.cli.stack.SwitchCommand;
import dev.waggle.cli.stack.logs.LogsCommand;
import dev.waggle.cli.stack.run.ExecCommand;
import dev.waggle.cli.stack.run.RunCommand;
import dev.waggle.cli.stack.values.EnvChange;
import dev.waggle.cli.stack.values.EnvCommands;
import dev.waggle.cli.top.TopCommand;
import dev.waggle.cli.up.UpCommand;
import dev.waggle.cli.volume.MoveCommand;
import dev.waggle.cli.volume.RecoverCommand;
import dev.waggle.cli.volume.RemoveCommand;
import dev.waggle.cli.volume.ResetCommand;
import dev.waggle.cli.volume.ReuseCommand;
import dev.waggle.cli.volume.VolumeCommand;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.backup.BadBackup;
import java.nio.file.InvalidPathException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** The main class of the command line. It finds the command, runs it, and reports its failure. */
public final class Waggle {
  /** In help order. Not picocli subcommands, because building all their models slows the start. */
  private static final List<Class<? extends Subcommand>> COMMANDS =
      List.of(
          UpCommand.class,
          ScriptCommand.Node.class,
          ScriptCommand.Prepare.class,
          ConfigCommand.class,
          PlanCommand.class,
          DeployCommand.class,
          RollbackCommand.class,
          SwitchCommand.Stop.class,
          SwitchCommand.Start.class,
          SwitchCommand.Restart.class,
          DownCommand.class,
          HistoryCommand.class,
          ExportCommand.class,
          EnvCommands.Ls.class,
          EnvCommands.Get.class,
          EnvChange.Assign.class,
          EnvChange.Unset.class,
          EnvCommands.Pull.class,
          LogsCommand.class,
          ExecCommand.class,
          RunCommand.class,
          CopyCommand.class,
          DockerStackCommand.Ls.class,
          DockerStackCommand.Ps.class,
          DockerStackCommand.Services.class,
          DockerStackCommand.Rm.class,
          SiteCommand.class,
          TopCommand.class,
          VolumeCommand.class,
          MoveCommand.class,
          RemoveCommand.class,
          RecoverCommand.class,
          ResetCommand.class,
          ReuseCommand.class,
          ImageCommands.Add.class,
          ImageCommands.Ls.class,
          ImageCommands.Rm.class,
          ExplainCommand.class,
          SettingsCommand.class,
          ConsoleCommand.class,
          SessionCommands.Ls.class,
          SessionCommands.End.class,
          ClientAddCommand.class,
          ClientCommands.Ls.class,
          ClientCommands.Renew.class,
          ClientCommands.Revoke.class,
          DoctorCommand.class,
          ImportCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          RejoinCommand.class,
          ScriptCommand.Clean.class,
          ScriptCommand.Version.class);

  private static final String DOCKER_COMMANDS =
      "(service|secret|config|network|swarm|context|system|container|plugin)( [a-z-]+)?"
          + "|image (build|history|import|inspect|load|prune|pull|push|save|tag)"
          + "|inspect|info|login|volume (create|inspect|prune|update)"
          + "|node (ls|list|ps|inspect|update|promote|demote|rm|remove)";

  /** Any other word after {@code up} is taken for Compose's. */
  private static final String UP_WORDS = "--nodes(=.*)?|[\\d-]*";

  private Waggle() {}

  public static void main(String[] arguments) {
    System.exit(run(Invocation.of(arguments), command -> command));
  }

  /** Returns the exit status. With {@code adapt}, a test changes the parsed command. */
  public static int run(Invocation call, UnaryOperator<Subcommand> adapt) {
    List<String> words = call.words();
    List<String> rest = words.stream().dropWhile(word -> word.matches("help|--help|-h")).toList();
    boolean help = words.isEmpty() || rest.size() < words.size();
    Map<String, Class<? extends Subcommand>> commands = commands();
    String oneWord = rest.isEmpty() ? "" : rest.get(0);
    String twoWords =
        rest.size() < 2
            ? oneWord
            : (oneWord + " " + rest.get(1))
                .replaceFirst("^(stack|site|volume|image) list$", "$1 ls")
                .replaceFirst("^(stack|volume) remove$", "$1 rm");
    String threeWords =
        rest.size() < 3 ? twoWords : twoWords + " " + rest.get(2).replaceFirst("^list$", "ls");
    String name =
        Stream.of(threeWords, twoWords)
            .filter(typed -> commands.containsKey(typed) || !commandsIn(typed).isEmpty())
            .findFirst()
            .orElse(oneWord);
    boolean known = commands.containsKey(name) || !commandsIn(name).isEmpty();
    Failure failure;
    try {
      if (!commands.containsKey(name) && name.equals(oneWord)) {
        refuseCompose(oneWord.matches("stack|compose") ? rest.subList(1, rest.size()) : rest);
      }
      for (String typed : List.of(twoWords, oneWord)) {
        Failure.require(
            !typed.matches(DOCKER_COMMANDS),
            "use \"docker " + typed + "\", with DOCKER_HOST or a context set to a Waggle node");
      }
      // In "stack exec db psql -h db" the option is the container's.
      List<String> own = name.matches("stack (exec|run)") ? rest.stream().limit(3).toList() : rest;
      if (known && (help || own.contains("--help") || own.contains("-h"))) {
        call.terminal().out().print(Help.of(name));
        return 0;
      }
      if (!commands.containsKey(name)) {
        // An option's value may be a secret.
        throw unknown(
            (!known ? oneWord : name.equals(oneWord) ? twoWords : threeWords).split("=", 2)[0],
            known ? commandsIn(name) : Help.topics());
      }
      List<String> arguments = rest.subList(name.split(" ", -1).length, rest.size());
      if (name.equals("up") && !arguments.stream().allMatch(word -> word.matches(UP_WORDS))) {
        throw Failure.usage(
            UpCommand.MEANING
                + ". For Compose's up, "
                + ComposeAdvice.load().ofLine(rest).orElseThrow());
      }
      Subcommand command = adapt.apply(new Parser(model(name)).parse(arguments));
      try {
        return command.run(call);
      } finally {
        command.finish(call.terminal());
      }
    } catch (Failure e) {
      failure = e;
    } catch (MalformedJsonException e) {
      failure = Failure.of(e);
    } catch (InvalidPathException _) {
      failure = new Failure("this locale cannot encode a path: set LC_ALL=C.UTF-8");
    } catch (BadBackup e) {
      failure = new Failure(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      return 0; // the JVM is shutting down, and exits with the signal's status
    }
    String helpHint = " (see: waggle help" + (known ? " " + name : "") + ")";
    call.terminal().printErr(failure.line() + (failure.status == Failure.USAGE ? helpHint : ""));
    return failure.status;
  }

  private static void refuseCompose(List<String> words) {
    Optional<String> advice = ComposeAdvice.load().ofLine(words);
    Failure.require(advice.isEmpty(), advice.orElse(""));
  }

  private static Failure unknown(String typed, List<String> known) {
    if (!typed.isEmpty() && !commandsIn(typed).isEmpty()) {
      return Failure.usage("use one of: " + String.join(", ", known));
    }
    if (typed.equals("compose")) {
      return Failure.usage("use one of: " + String.join(", ", commandsIn("stack")));
    }
    return Failure.usage("unknown command: " + typed + Parser.suggestion(typed, known));
  }

  /** All commands by their names, such as {@code stack deploy}. */
  public static Map<String, Class<? extends Subcommand>> commands() {
    Map<String, Class<? extends Subcommand>> byName = new LinkedHashMap<>();
    COMMANDS.forEach(type -> byName.put(type.getAnnotation(Command.class).name(), type));
    return byName;
  }

  /** The names of a group's commands. The empty group has all. */
  public static List<String> commandsIn(String group) {
    return commands().keySet().stream()
        .filter(name -> group.isEmpty() || name.startsWith(group + " "))
        .toList();
  }

  /** The options, arguments and texts of a command. */
  public static CommandSpec model(String name) {
    // No option has these types, and loading them takes time.
    System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    System.setProperty("picocli.disable.closures", "true");
    CommandSpec model = new CommandLine(commands().get(name)).getCommandSpec();
    if (name.matches("node|doctor")) {
      ScriptCommand.addNodeOptions(model);
    }
    return model;
  }
}
