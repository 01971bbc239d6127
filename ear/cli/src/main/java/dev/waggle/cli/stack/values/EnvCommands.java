package dev.waggle.cli.stack.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Columns;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.StackCommand;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.StoredVariables;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.StackDefaults;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValueSheet;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read a stack's values. */
public final class EnvCommands {
  private EnvCommands() {}

  @Command(name = "stack env ls")
  public static final class Ls extends StackCommand {
    @Mixin final StackChoice choice = new StackChoice();

    @Option(names = "--format", paramLabel = "text|json")
    String format = "";

    @Override
    protected int run(Invocation call, StackApi api) {
      String stack = choice.name(call, api);
      if (format.equals("json")) {
        call.terminal().printDocument(api.get(stack, "values"));
        return Exit.DONE;
      }
      List<ValueRow> rows = api.values(stack);
      if (rows.isEmpty()) {
        call.terminal().printErr("stack " + stack + " has no values");
      }
      String environment = api.defaults(stack).kept().map(KeptNames::environment).orElse("");
      Columns.of("NAME FILE CHANGED BY NOTE", 5, rows.stream().map(row -> cells(row, environment)))
          .forEach(call.terminal()::print);
      return Exit.DONE;
    }

    private static List<String> cells(ValueRow row, String environment) {
      ValueKey key = row.key();
      String pending = row.at().isPresent() ? "pending" : "removal pending";
      return List.of(
          key.shortName(),
          key.isShell()
              ? "(shell)"
              : key.isWholeFile() ? "(secret)" : Environments.file(key.file(), environment),
          row.at().map(at -> at.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("-"),
          row.by().isEmpty() ? "-" : row.by(),
          Stream.of(
                  row.pendingFrom().map(number -> pending + " since revision " + number).orElse(""),
                  row.byKey() ? "set by a key" : "",
                  row.hidden() ? "hidden by the shell's" : "")
              .filter(note -> !note.isEmpty())
              .collect(Collectors.joining(", ")));
    }
  }

  @Command(name = "stack env get")
  public static final class Get extends StackCommand {
    @Mixin final StackChoice choice = new StackChoice();

    @Parameters(arity = "1", paramLabel = "NAME")
    String name = "";

    @Override
    protected int run(Invocation call, StackApi api) {
      String stack = choice.name(call, api);
      ValueSheet sheet = api.valueContents(stack);
      byte[] content =
          sheet
              .file(name.replaceFirst("^\\./", ""))
              .map(Payload::bytes)
              .orElseGet(
                  () -> (variable(sheet, api.defaults(stack).dialect()) + "\n").getBytes(UTF_8));
      Terminal terminal = call.terminal();
      if (call.settings().containsKey("stdout")) {
        terminal.printDocument(new String(content, UTF_8)); // a key's value must not control it
      } else {
        terminal.out().writeBytes(content);
        if (terminal.out().checkError()) {
          throw new Failure("cannot write all of the output: is the disk full?");
        }
      }
      return Exit.DONE;
    }

    private String variable(ValueSheet sheet, Dialect dialect) {
      Optional<StackValue> inShell = sheet.get(ValueKey.shell(name));
      if (inShell.isPresent()) {
        return inShell.get().literal();
      }
      Map<String, String> found = new TreeMap<>();
      for (StackValue line : sheet.all()) {
        if (line.key().name().equals(name)
            || line.key().label().equals(name.replaceFirst("^\\./", ""))) {
          StoredVariables.line(sheet, dialect, line)
              .ifPresent(text -> found.put(line.key().label(), text));
        }
      }
      if (Set.copyOf(found.values()).size() > 1) {
        throw new Failure(
            "%s differs between files: name one of %s"
                .formatted(name, String.join(", ", found.keySet())));
      }
      return found.values().stream()
          .findFirst()
          .orElseThrow(() ->
              new Failure(
                  "stack %s has no value %s: choose one from \"waggle stack env ls\""
                      .formatted(sheet.base().stack(), name.split("=", 2)[0])));
    }
  }

  @Command(name = "stack env pull")
  public static final class Pull extends StackCommand {
    @Mixin final StackChoice choice = new StackChoice();

    @Override
    protected int run(Invocation call, StackApi api) {
      String stack = choice.name(call, api);
      ValueSheet sheet = api.valueContents(stack);
      if (sheet.all().isEmpty() && sheet.files().isEmpty()) {
        throw new Failure(
            "stack %s has no values: deploy it, or give --stack a name from \"waggle stack ls\""
                .formatted(stack));
      }
      Project project = choice.project(call);
      StackDefaults defaults = api.defaults(stack);
      defaults
          .kept()
          .flatMap(kept -> kept.mismatch(stack, project.environment()))
          .ifPresent(text -> {
            throw new Failure(text);
          });
      ValuePull pull = new ValuePull(project, call, sheet, defaults.dialect());
      if (!choice.isOfProject(call)) {
        refuseFilesOf(project.load(Optional.empty(), Dialect.COMPOSE).name(), stack, pull, api);
      }
      pull.write();
      return Exit.DONE;
    }

    /** The next deploy would give this stack's values to the project's own. */
    private static void refuseFilesOf(String own, String stack, ValuePull pull, StackApi api) {
      if (own.matches(StackApi.PATH_SAFE)
          && api.values(own).stream()
              .map(ValueRow::key)
              .anyMatch(key -> pull.changes(key.isShell() ? ".env" : key.file()))) {
        throw new Failure(
            "a deploy from here sends these files to stack %s, so nothing was written: pull in another checkout. If both stacks share them, set COMPOSE_PROJECT_NAME=%s for this command"
                .formatted(own, stack));
      }
    }
  }
}
