package dev.waggle.cli.policy;

import dev.waggle.cli.DockerClient;
import dev.waggle.cli.command.Failure;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The leader's routes, through the API socket of any manager. */
final class LeaderApi {
  /** Longer than a manager waits for a leader, so that its own reason arrives. */
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Path socket;
  private final DockerClient node;

  LeaderApi(Path socket) {
    this.socket = socket;
    this.node = new DockerClient(socket, LIMIT);
  }

  <T> T get(String path, Class<T> type) throws Failure {
    return call(
        path,
        at -> node.get(at, type),
        "start the node and run this as its user, or set --data-dir");
  }

  <T> T post(String path, Object body, Class<T> type) throws Failure {
    return call(
        path, at -> node.post(at, body, type), "the change may have been made, so run this again");
  }

  private <T> T call(String path, DockerClient.Call<T> call, String ifSilent) throws Failure {
    try {
      return call.at(path);
    } catch (DockerClient.ErrorResponse e) {
      throw Failure.of(e);
    } catch (IOException e) {
      throw new Failure("no answer on " + socket + " (" + e.getMessage() + "): " + ifSilent);
    } catch (MalformedJsonException e) {
      throw Failure.of(e);
    }
  }
}
