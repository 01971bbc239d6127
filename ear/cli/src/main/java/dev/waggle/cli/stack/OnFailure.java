package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import picocli.CommandLine.Option;

/** What a deploy does when its rollout fails. */
public final class OnFailure {
  @Option(names = "--rollback-on-failure")
  boolean always;

  @Option(names = "--no-rollback-on-failure")
  boolean never;

  public void check(RolloutOptions rollout) {
    Failure.require(
        !(always && never), "use only one of --rollback-on-failure and --no-rollback-on-failure");
    Failure.require(
        !(always && rollout.detach),
        "--rollback-on-failure must follow the rollout: leave out --detach");
  }
}
