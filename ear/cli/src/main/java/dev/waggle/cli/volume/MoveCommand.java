package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Lifetime;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.ProgressLines;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.command.Terminal;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.protocol.Paths;
import java.io.EOFException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "volume move")
public final class MoveCommand extends SwarmCommand {
  /** A copy takes as long as it takes. The manager ends one that stalls. */
  private static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /** The manager reports each second, but may wait a minute for a leader. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(2);

  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

  private record Line(Optional<VolumeMovePlan> aux) {}

  @Parameters(index = "0", paramLabel = "NAME")
  @Matches(
      regex = "/.+|\\w[\\w.-]*",
      expected = "a volume or an absolute path from \"waggle volume ls\"")
  String name = "";

  @Parameters(index = "1", paramLabel = "NODE")
  String node = "";

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Option(names = "--dry-run")
  boolean dryRun;

  @Option(names = "--timeout", paramLabel = "DURATION")
  @Matches(regex = Lifetime.FORM, expected = "a duration like 90s or 10m")
  String timeout = "5m";

  @Override
  public int run(Invocation call) {
    Terminal terminal = call.terminal();
    try (Connection connection = target.dockerTarget(call.caller())) {
      VolumeMovePlan plan = plan(connection, terminal);
      MoveText.plan(name, plan).forEach(terminal::print);
      if (dryRun || plan.items().isEmpty()) {
        return 0;
      }
      if (terminal.interactive() && !yes && !terminal.confirm("Move the data?")) {
        throw new Failure("cancelled: nothing was changed");
      }
      VolumeMovePlan moved = move(connection, terminal);
      MoveText.result(name, moved).forEach(terminal::print);
      StartWatch.await(connection, moved.services(), timeout, terminal);
      return 0;
    }
  }

  private VolumeMovePlan plan(Connection connection, Terminal terminal) {
    try {
      return send(connection, "GET", terminal);
    } catch (IOException e) {
      throw connection.unreachable(e);
    }
  }

  private VolumeMovePlan move(Connection connection, Terminal terminal) {
    try {
      return send(connection, "POST", terminal);
    } catch (IOException e) {
      throw new Failure(
          "lost the manager (%s). The data is whole, and the swarm takes back an unfinished move: repeat this command"
              .formatted(e.getMessage()));
    }
  }

  private VolumeMovePlan send(Connection connection, String method, Terminal terminal)
      throws IOException {
    String path =
        "%s?name=%s&node=%s"
            .formatted(
                Paths.VOLUME_MOVE,
                URLEncoder.encode(name, StandardCharsets.UTF_8),
                URLEncoder.encode(node, StandardCharsets.UTF_8));
    return connection.send(
        method,
        path,
        "",
        NO_TIMEOUT,
        exchange -> {
          exchange.limitSilence(MAX_SILENCE);
          if (exchange.status() != 200) {
            throw connection.refused(ErrorResponse.of(exchange.answer()), POLL_TIMEOUT);
          }
          return ProgressLines.follow(
                  exchange,
                  json -> EngineJson.api().fromJson(json, Line.class).aux(),
                  "",
                  terminal::printProgress)
              .orElseThrow(() -> new EOFException("the answer was cut off"));
        });
  }
}
