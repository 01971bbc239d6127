package dev.waggle.up.policy;

import dev.waggle.json.MalformedJsonException;
import dev.waggle.up.DockerClient;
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
      // A missing service is a 404, too, but has other words.
      if (e.getMessage().equals("page not found")) {
        throw new Failure(
            "this node or its leader runs an older version of Waggle: upgrade all managers");
      }
      throw new Failure(
          e.isExplained()
              ? e.getMessage()
              : "the node responded with status " + e.status() + ": see its log");
    } catch (IOException e) {
      throw new Failure("no answer on " + socket + " (" + e.getMessage() + "): " + ifSilent);
    } catch (MalformedJsonException e) {
      throw new Failure(
          "cannot read the answer ("
              + e.getMessage()
              + "): use the waggle of the leader's version");
    }
  }
}
