package dev.waggle.cli.backup;

import dev.waggle.cli.command.DockerClient;
import dev.waggle.cli.command.Failure;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The requests of backup, restore and rejoin, on a node's API socket. */
final class NodeSocket {
  /** Longer than the node's own restore timeout, but finite so that a cron job never hangs. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final int SHORT_ID = 12;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  private final Path socket;
  private final DockerClient node;

  private record Swarm(String id) {}

  NodeSocket(Path socket) {
    this.socket = socket;
    this.node = new DockerClient(socket, TIMEOUT);
  }

  String shortSwarmId() {
    return call("/swarm", at -> node.get(at, Swarm.class)).id().substring(0, SHORT_ID);
  }

  /** Reports the backup as saved, and returns any error. A 0.3 leader (404) needs no report. */
  Optional<String> confirmBackup() {
    try {
      node.post(Paths.BACKUP_WRITTEN, Map.of());
      return Optional.empty();
    } catch (DockerClient.ErrorResponse e) {
      return e.status() == NOT_FOUND ? Optional.empty() : Optional.of(e.getMessage());
    } catch (IOException e) {
      return Optional.of("no node answers on " + socket);
    }
  }

  byte[] post(String path, Object body) {
    return call(path, at -> node.post(at, body));
  }

  /**
   * Copies a response of any size. The caller checks that it is complete.
   *
   * @throws IOException only if {@code to} does
   */
  void download(String path, Object body, OutputStream to) throws IOException {
    try (LocalHttpExchange response = call(path, at -> node.stream(at, body))) {
      for (byte[] part = next(response); part.length > 0; part = next(response)) {
        to.write(part);
      }
    }
  }

  private byte[] next(LocalHttpExchange response) {
    try {
      if (response.status() != OK) {
        throw refusal(DockerClient.error(response.answer()));
      }
      return response.read();
    } catch (IOException e) {
      throw incomplete();
    }
  }

  Failure incomplete() {
    return new Failure("the response on " + socket + " was incomplete or took too long: try again");
  }

  private <T> T call(String path, DockerClient.Call<T> call) {
    try {
      return call.send(path);
    } catch (DockerClient.ErrorResponse e) {
      throw refusal(e);
    } catch (IOException e) {
      throw new Failure(
          "no node answers on %s (%s): start the node and run this as its user, or set --data-dir"
              .formatted(socket, e.getMessage()));
    }
  }

  private static Failure refusal(DockerClient.ErrorResponse error) {
    return error.status() == NOT_FOUND
        ? new Failure("this node or its leader runs an older version of Waggle: upgrade it")
        : Failure.of(error);
  }
}
