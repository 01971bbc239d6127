package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The user's own Docker Engine, as opposed to that of the swarm's manager.
 *
 * @param platform such as {@code linux/arm64}
 */
public record OwnEngine(DockerCli docker, String platform) {
  private static final String VARIABLE = "WAGGLE_BUILD_HOST";

  private record Product(String name) {}

  private record Version(Product platform, String os, String arch) {}

  /**
   * Takes the engine that the variable names. Without it, takes the current context, as Docker
   * Desktop needs, or else the default one: the current one may be a swarm.
   */
  public static OwnEngine find(Caller user) {
    Optional<String> named = user.setting(VARIABLE);
    String why = "";
    for (String choice : named.map(List::of).orElse(List.of("", "default"))) {
      Caller caller = choosing(user, choice);
      Connection connection = Target.named(caller, choice, _ -> {});
      try {
        Version version =
            EngineJson.api().fromJson(connection.call("GET", "/version", ""), Version.class);
        if (named.isPresent() || !version.platform().name().equals("Waggle")) {
          return new OwnEngine(
              new DockerCli(caller, connection), version.os() + "/" + version.arch());
        }
        why = "it is a node of a swarm";
      } catch (IOException | MalformedJsonException e) {
        why = String.valueOf(e.getMessage());
      }
      connection.close();
    }
    throw new Failure(
        "cannot build on %s (%s): start Docker, or set %s to another engine's address or context"
            .formatted(named.orElse("this machine's engine"), why, VARIABLE));
  }

  /** Replaces the variables that lead to the swarm by an address or a context, if there is one. */
  private static Caller choosing(Caller user, String choice) {
    Map<String, String> variables = new HashMap<>(user.environment());
    variables.keySet().removeIf(name -> name.matches("DOCKER_(HOST|CONTEXT|CERT_PATH|TLS.*)"));
    if (!choice.isEmpty()) {
      variables.put(choice.contains("://") ? "DOCKER_HOST" : "DOCKER_CONTEXT", choice);
    }
    return new Caller(
        user.workingDirectory(), variables, user.userData(), user.systemData(), user.docker());
  }
}
