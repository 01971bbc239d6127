package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.Loaded;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.StackStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs {@code waggle stack}. */
public final class StackCommand {
  private final CommandLine line;
  private final Caller caller;
  private final Terminal terminal;
  private final StackApi api;

  private record Bodies(
      List<ServiceSpec> services,
      List<NetworkCreateRequest> networks,
      List<SecretSpec> secrets,
      List<ConfigSpec> configs,
      List<Note> notes) {}

  private StackCommand(CommandLine line, Caller caller, Terminal terminal, StackApi api) {
    this.line = line;
    this.caller = caller;
    this.terminal = terminal;
    this.api = api;
  }

  public static void main(String[] arguments) {
    Invocation typed = Invocation.of(arguments);
    System.exit(run(typed.words(), typed.caller(), typed.terminal(), Patience.USUAL));
  }

  static int run(List<String> words, Caller caller, Terminal terminal, Patience patience) {
    try {
      CommandLine line = new CommandLine(words);
      try (Connection connection = Connection.of(caller, line.value(Option.DATA_DIR))) {
        return new StackCommand(
                line, caller, terminal, new StackApi(connection, terminal, patience, line.timeout))
            .run();
      }
    } catch (Failure e) {
      terminal.say(String.valueOf(e.getMessage()));
      return e.status;
    }
  }

  private int run() throws Failure {
    Failure failure;
    try {
      return verb(line.name().orElse(""));
    } catch (Failure e) {
      failure = e;
    } catch (MalformedJsonException e) {
      failure = Failure.of(e);
    } catch (RuntimeException | VirtualMachineError e) {
      // The JVM would exit with 1. The message could quote a secret.
      failure =
          new Failure(
              "internal error: "
                  + e.getClass().getName()
                  + " at "
                  + Stream.of(e.getStackTrace()).limit(5).toList());
    }
    if (failure.status == Exit.REFUSED && api.mayHaveWritten()) {
      terminal.say(String.valueOf(failure.getMessage()));
      throw new Failure(
          Exit.UNKNOWN,
          "the outcome is unknown: see waggle stack history " + line.name().orElse("NAME"));
    }
    throw failure;
  }

  private int verb(String stack) throws Failure {
    switch (line.verb) {
      case "config" -> config(new Project(line, caller, terminal.in()));
      case "history" -> history(stack);
      case "export" -> terminal.printDocument(api.get(stack, "export"));
      case "rollback" -> {
        return new Deployment(stack, line, api, terminal).rollBack();
      }
      default -> {
        return planOrDeploy(new Project(line, caller, terminal.in()));
      }
    }
    return Exit.DONE;
  }

  private void config(Project project) throws Failure {
    Dialect dialect = askedDialect().orElse(Dialect.COMPOSE);
    if (line.wantsJson()) {
      Loaded loaded = project.load(line.name(), dialect);
      StackSpecs specs = loaded.specs();
      terminal.printDocument(
          EngineJson.api()
              .toJson(
                  new Bodies(
                      specs.services(),
                      specs.networks(),
                      specs.secrets().stream().map(SecretSpec::withoutData).toList(),
                      specs.configs().stream()
                          .map(
                              config ->
                                  loaded.mountedConfigs().contains(config.nameOrEmpty())
                                      ? config.withData(Optional.empty())
                                      : config)
                          .toList(),
                      notes(loaded))));
      report(loaded);
      return;
    }
    ComposeLoader.Rendered rendered = project.render(line.name(), dialect);
    report(rendered.loaded());
    if (!line.has(Option.QUIET)) {
      terminal.printDocument(rendered.yaml());
    }
  }

  private List<Note> notes(Loaded loaded) {
    return loaded.notes().stream()
        .map(note -> line.has(Option.STRICT) ? note.strict() : note)
        .toList();
  }

  private void report(Loaded loaded) throws Failure {
    terminal.say(notes(loaded));
    StackApi.requireNoError(notes(loaded));
  }

  private Optional<Dialect> askedDialect() {
    return line.value(Option.DIALECT).flatMap(Dialect::fromApi);
  }

  private int planOrDeploy(Project project) throws Failure {
    String stack = line.name().isPresent() ? line.name().get() : nameOf(project);
    Dialect dialect = askedDialect().orElse(api.dialect(stack));
    Loaded loaded = project.load(Optional.of(stack), dialect);
    if (loaded.isRefused()) {
      report(loaded); // otherwise the plan has these notes
    }
    project.outside().forEach(file -> terminal.say("sending from outside the project: " + file));
    DeployRequest request =
        DeployRequest.of(project.touched())
            .withDialect(Optional.of(dialect))
            .withRules(line.value(Option.RULES).map(Integer::valueOf))
            .withPrune(line.has(Option.PRUNE))
            .withStrict(line.has(Option.STRICT))
            .withMessage(line.value(Option.MESSAGE).orElse(""))
            .withResolveImage(
                line.value(Option.RESOLVE_IMAGE)
                    .map(
                        word -> DeployRequest.ResolveImage.valueOf(word.toUpperCase(Locale.ROOT))));
    return line.verb.equals("plan")
        ? plan(api.plan(stack, "plan", request))
        : new Deployment(stack, line, api, terminal).deploy(request);
  }

  private String nameOf(Project project) throws Failure {
    Loaded loaded = project.load(Optional.empty(), askedDialect().orElse(Dialect.COMPOSE));
    if (!CommandLine.isName(loaded.name())) {
      report(loaded);
      throw CommandLine.usage("give the stack a name, like shop");
    }
    return loaded.name();
  }

  private int plan(String json) throws Failure {
    PlanAnswer plan = PlanAnswer.of(json);
    terminal.say(plan.stack().notes());
    if (line.wantsJson()) {

      terminal.printDocument(json);
    } else {
      terminal.printPlan(plan.lines());
      terminal.print("Check: " + plan.stack().check());
    }
    return plan.hasChanges() && line.has(Option.EXIT_CODE) ? Exit.CHANGES : Exit.DONE;
  }

  private void history(String stack) throws Failure {
    String json = api.get(stack, "revisions");
    if (line.wantsJson()) {
      terminal.printDocument(json);
    } else {
      terminal.printPlan(
          HistoryText.of(
              EngineJson.api().listFromJson(json.getBytes(UTF_8), RevisionSummary.class),
              api.status(stack).map(StackStatus::drift).orElse(List.of())));
    }
  }
}
