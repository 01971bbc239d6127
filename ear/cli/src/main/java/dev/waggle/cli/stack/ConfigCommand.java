package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.ComposeOptions;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSpecs;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "stack config")
public final class ConfigCommand extends StackCommand {
  @Mixin final ComposeOptions options = new ComposeOptions();

  @Option(names = "--format", paramLabel = "text|yaml|json")
  String format = "";

  @Option(names = {"-q", "--quiet"})
  boolean quiet;

  private record Bodies(
      List<ServiceSpec> services,
      List<NetworkCreateRequest> networks,
      List<SecretSpec> secrets,
      List<ConfigSpec> configs,
      List<Note> notes) {}

  @Override
  protected int run(Invocation call, StackApi api) {
    Terminal terminal = call.terminal();
    Project project = new Project(options, call.caller(), terminal.in());
    Dialect dialect = options.dialectOr(Dialect.COMPOSE);
    if (format.equals("json")) {
      LoadedStack loaded = project.load(options.name, dialect);
      StackSpecs specs = loaded.specs();
      terminal.printDocument(
          EngineJson.api()
              .toJson(
                  new Bodies(
                      specs.services(),
                      specs.networks(),
                      specs.secrets().stream().map(SecretSpec::withoutData).toList(),
                      specs.configs().stream()
                          .map(config ->
                              loaded.mountedConfigs().contains(config.nameOrEmpty())
                                  ? config.withData(Optional.empty())
                                  : config)
                          .toList(),
                      options.notes(loaded))));
      options.report(loaded, terminal);
      return Exit.DONE;
    }
    ComposeLoader.Rendered rendered = project.render(options.name, dialect);
    options.report(rendered.loaded(), terminal);
    if (!quiet) {
      terminal.printDocument(rendered.yaml());
    }
    return Exit.DONE;
  }
}
