package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Runs {@code waggle volume}. */
public final class VolumeCommand {
  private boolean json;
  private Optional<String> dataDirectory = Optional.empty();

  private VolumeCommand(List<String> words) throws Failure {
    Deque<String> rest = new ArrayDeque<>(words);
    require(
        !rest.isEmpty() && rest.pop().matches("ls|list"),
        "volume has only ls. To create, inspect or remove a volume, run \"docker volume\" on its node");
    while (!rest.isEmpty()) {
      String[] parts = rest.pop().split("=", 2);
      String value = parts.length > 1 ? parts[1] : rest.isEmpty() ? "" : rest.pop();
      if (parts[0].equals("--format")) {
        require(value.equals("json"), "--format needs json");
        json = true;
      } else {
        require(parts[0].equals("--data-dir"), "volume ls does not take " + parts[0]);
        require(!value.isBlank() && !value.startsWith("--"), "--data-dir needs a value");
        dataDirectory = Optional.of(value);
      }
    }
  }

  public static void main(String[] arguments) {
    System.exit(run(Invocation.of(arguments)));
  }

  static int run(Invocation typed) {
    try {
      new VolumeCommand(typed.words()).list(typed);
      return 0;
    } catch (Failure e) {
      typed.terminal().say(String.valueOf(e.getMessage()));
      return e.status;
    }
  }

  private void list(Invocation typed) throws Failure {
    try (Connection connection = Connection.of(typed.caller(), dataDirectory)) {
      String answer = connection.fromLeader(Paths.LOCAL_VOLUMES);
      VolumeListing listing = EngineJson.api().fromJson(answer, VolumeListing.class);
      if (json) {
        typed.terminal().printDocument(answer);
      } else {
        VolumeText.of(listing).forEach(typed.terminal()::print);
      }
    } catch (MalformedJsonException e) {
      throw Failure.of(e);
    }
  }

  private static void require(boolean holds, String otherwise) throws Failure {
    if (!holds) {
      throw new Failure(2, otherwise + " (see: waggle help volume)");
    }
  }
}
