package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.image.ImageBuilder;
import dev.waggle.cli.local.DockerLogins;
import dev.waggle.cli.local.GitCommit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.Project;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "stack deploy")
public final class DeployCommand extends StackCommand.WithLogins {
  @Mixin final PlanOptions options = new PlanOptions();
  @Mixin final RolloutOptions rollout = new RolloutOptions();

  @Mixin final OnFailure onFailure = new OnFailure();

  Duration gitLimit = Duration.ofSeconds(1);

  @Override
  protected int run(Invocation call, StackApi api) {
    onFailure.check(rollout);
    Optional<DockerLogins> logins = registryAuth.logins(call);
    try (ImageBuilder builder = new ImageBuilder(call, api.connection(), rollout.quiet)) {
      Project project = options.project(call);
      // git runs while the files are loaded.
      CompletableFuture<String> message =
          rollout
              .message
              .map(CompletableFuture::completedFuture)
              .orElseGet(new GitCommit(call.caller(), project.directory(), gitLimit)::describe);
      PlanOptions.Request request = options.load(project, call, api, logins, builder);
      return new Deployment(request.stack(), rollout, api, call.terminal(), logins)
          .deploy(
              request.body().withMessage(message.join()),
              project.records,
              request.beforeBuild(),
              onFailure);
    }
  }
}
