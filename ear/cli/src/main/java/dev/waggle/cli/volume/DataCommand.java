package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.command.Terminal;
import dev.waggle.node.HttpAnswer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A command that changes one volume or path, wherever it is. */
abstract class DataCommand extends SwarmCommand {
  static final String NAME = "/.+|\\w[\\w.-]*";
  static final String NAME_RULE = "a volume or an absolute path from \"waggle volume ls\"";

  /** Deleting takes as long as it takes. The manager ends a call that stalls. */
  private static final Duration TIMEOUT = Duration.ofHours(2);

  abstract void run(Terminal terminal, Connection connection);

  @Override
  public int run(Invocation call) {
    try (Connection connection = target.dockerTarget(call.caller())) {
      run(call.terminal(), connection);
      return 0;
    }
  }

  /**
   * @param node empty text for none
   */
  static String path(String route, String name, String node) {
    return "%s?name=%s&node=%s"
        .formatted(
            route,
            URLEncoder.encode(name, StandardCharsets.UTF_8),
            URLEncoder.encode(node, StandardCharsets.UTF_8));
  }

  /** Returns the answer's body. */
  static byte[] send(Connection connection, String method, String path) {
    boolean isPlan = method.equals("GET");
    try {
      HttpAnswer answer = connection.send(method, path, "", isPlan ? Connection.TIMEOUT : TIMEOUT);
      if (answer.isSuccess()) {
        return answer.body();
      }
      throw ErrorResponse.of(answer);
    } catch (IOException e) {
      throw connection.failure(
          path, e, isPlan ? "" : "; \"waggle volume ls\" shows whether it was done");
    }
  }
}
