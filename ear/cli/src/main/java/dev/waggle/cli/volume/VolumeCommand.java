package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.protocol.Paths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "volume ls")
public final class VolumeCommand extends SwarmCommand {
  @Option(names = "--format", paramLabel = "json")
  @Matches(regex = "json", expected = "json")
  Optional<String> format = Optional.empty();

  @Override
  public int run(Invocation call) {
    try (Connection connection = target.dockerTarget(call.caller())) {
      String answer = connection.get(Paths.LOCAL_VOLUMES);
      VolumeListing listing = EngineJson.api().fromJson(answer, VolumeListing.class);
      if (format.isPresent()) {
        call.terminal().printDocument(answer);
      } else {
        VolumeText.of(listing).forEach(call.terminal()::print);
      }
      return 0;
    }
  }
}
