package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.image.ImageBuilder;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.stack.DeployRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "stack plan")
public final class PlanCommand extends StackCommand.WithLogins {
  @Mixin final PlanOptions options = new PlanOptions();

  @Option(names = "--format", paramLabel = "text|json")
  String format = "";

  @Option(names = "--exit-code")
  boolean exitCode;

  @Override
  protected int run(Invocation call, StackApi api) {
    Terminal terminal = call.terminal();
    PlanOptions.Request request;
    try (ImageBuilder builder = new ImageBuilder(call, api.connection(), false)) {
      request = options.load(options.project(call), call, api, registryAuth.logins(call), builder);
    }
    // As for the deploy with --check, which applies this plan once a person has approved it.
    DeployRequest body = request.body().withStartStopped(api.confirmation(request.stack()));
    String json = api.plan(request.stack(), "plan", body);
    PlanAnswer plan = PlanAnswer.of(json);
    terminal.printErr(plan.stack().notes());
    if (format.equals("json")) {
      terminal.printDocument(json);
    } else {
      terminal.printPlan(plan.lines());
      terminal.print("Check: " + plan.stack().check());
    }
    return exitCode
        ? Exit.unlessOutdated(
            plan.hasChanges() ? Exit.CHANGES : Exit.DONE, plan.stack().notes().stream(), terminal)
        : Exit.DONE;
  }
}
