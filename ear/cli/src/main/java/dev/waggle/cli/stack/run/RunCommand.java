package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Tty;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.compose.convert.CommandWords;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.RunRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "stack run")
public final class RunCommand extends ContainerCommand {
  @Mixin final RunSource source = new RunSource();

  @Option(names = "--rm")
  boolean remove;

  @Option(names = "--no-deps")
  boolean noDeps;

  @Option(names = "--entrypoint", paramLabel = "COMMAND")
  @Matches(regex = "(?s).*", expected = "a command")
  Optional<String> entrypoint = Optional.empty();

  @Override
  protected int run(Invocation call, StackApi api) {
    List<String> program = entrypoint.map(RunCommand::split).orElse(List.of());
    List<String> variables =
        takeVariables(call).stream()
            .flatMap(entry ->
                entry.contains("=")
                    ? Stream.of(entry)
                    : Stream.ofNullable(call.caller().environment().get(entry))
                        .map(value -> entry + "=" + value))
            .toList();
    RunSource.Chosen chosen = source.choose(stack, service, call, api);
    boolean hasTty = hasTty(call);
    RunRequest request =
        new RunRequest(
            chosen.service(),
            command(),
            program,
            variables,
            user,
            workdir,
            readsInput(),
            hasTty,
            hasTty ? Optional.of(Tty.size()) : Optional.empty(),
            detach,
            !remove,
            Optional.empty());
    return new OneOffRun(request, chosen, api, call.terminal(), polling).run(call.terminal());
  }

  /** One empty word tells the engine to drop the image's entrypoint. */
  private static List<String> split(String line) {
    CommandWords words = new CommandWords(line, Dialect.COMPOSE);
    Failure.require(
        !words.isMalformed() && !words.isTruncated(),
        "--entrypoint has an open quote or a shell operator: use --entrypoint sh SERVICE -c '...'");
    return words.all().isEmpty() ? List.of("") : words.all();
  }
}
