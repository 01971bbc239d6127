package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.DataSize;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.protocol.Paths;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "volume ls")
public final class VolumeCommand extends SwarmCommand {
  /** A little more than a node spends on one volume. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(70);

  /** A quick answer needs no notice. These polls take about a second and a half. */
  private static final int POLLS_UNTIL_NOTICE = 4;

  @Option(names = "--format", paramLabel = "json")
  @Matches(regex = "json", expected = "json")
  Optional<String> format = Optional.empty();

  @Option(names = "--size")
  boolean size;

  @Override
  public int run(Invocation call) {
    try (Connection connection = target.dockerTarget(call.caller())) {
      String answer;
      VolumeListing listing;
      long deadline = System.nanoTime() + MAX_WAIT.toNanos();
      for (long polls = 1, pause = 200; ; polls++, pause = Math.min(2 * pause, 5_000)) {
        answer = connection.get(Paths.LOCAL_VOLUMES + (size ? "?sizes=true" : ""));
        listing = EngineJson.api().fromJson(answer, VolumeListing.class);
        if (listing.rows().stream()
                .flatMap(row -> row.size().stream())
                .noneMatch(DataSize::measuring)
            || System.nanoTime() - deadline > 0) {
          break;
        }
        if (polls == POLLS_UNTIL_NOTICE) {
          call.terminal().printErr("the nodes are measuring, for up to a minute");
        }
        LockSupport.parkNanos(Duration.ofMillis(pause).toNanos());
      }
      if (format.isPresent()) {
        call.terminal().printDocument(answer);
      } else {
        VolumeText.of(listing, size).forEach(call.terminal()::print);
      }
      return 0;
    }
  }
}
