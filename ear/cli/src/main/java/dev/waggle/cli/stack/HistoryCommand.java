package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.stack.RevisionChanges;
import dev.waggle.model.stack.RevisionSummary;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "stack history")
public final class HistoryCommand extends StackCommand {

  private static final String CHANGES = "changes/details";

  @Mixin final StackChoice choice = new StackChoice();

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> name = Optional.empty();

  @Option(names = "--format", paramLabel = "text|json")
  String format = "";

  @Option(names = "--changes")
  boolean changes;

  @Override
  protected int run(Invocation call, StackApi api) {
    String stack = choice.name(call, api, name);
    Terminal terminal = call.terminal();
    String json = api.get(stack, changes && format.equals("json") ? CHANGES : "revisions");
    if (format.equals("json")) {
      terminal.printDocument(json);
    } else {
      terminal.printPlan(
          HistoryText.of(
              EngineJson.api().listFromJson(json.getBytes(UTF_8), RevisionSummary.class),
              changes
                  ? EngineJson.api()
                      .listFromJson(api.get(stack, CHANGES).getBytes(UTF_8), RevisionChanges.class)
                  : List.of(),
              api.status(stack)));
    }
    return Exit.DONE;
  }
}
