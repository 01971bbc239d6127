package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import java.util.List;
import java.util.Set;

/**
 * Answers engine requests on a node that has no engine. The reads that clients routinely send to a
 * manager get the answer of an empty engine; all else is refused. {@code docker inspect} tries each
 * kind of object in turn, and continues only after a proper 404.
 */
public final class WithoutEngine {
  /** The first part of each path that Docker serves and the swarm does not. */
  private static final Set<String> ENGINE_PATHS =
      Set.of(
          "auth",
          "build",
          "commit",
          "containers",
          "distribution",
          "exec",
          "grpc",
          "images",
          "networks",
          "plugins",
          "session",
          "system",
          "volumes");

  private WithoutEngine() {}

  public static DockerAnswer answer(String method, String target) {
    List<String> path;
    try {
      path = RequestPath.of(target).segments();
    } catch (RequestPath.MalformedTarget e) {
      return DockerAnswer.error(400, String.valueOf(e.getMessage()));
    }
    if (method.equals("GET") && path.size() >= 2) {
      String name = path.get(1);
      switch (path.get(0)) {
        case "containers" -> {
          return name.equals("json") && path.size() == 2
              ? EMPTY_LIST
              : notFound("No such container: " + name);
        }
        case "images" -> {
          return name.equals("json") && path.size() == 2
              ? EMPTY_LIST
              : notFound("No such image: " + objectName(path));
        }
        case "volumes" -> {
          return notFound("get " + name + ": no such volume");
        }
        case "networks" -> {
          return notFound("network " + name + " not found");
        }
        case "plugins" -> {
          return notFound("plugin \"" + objectName(path) + "\" not found");
        }
        default -> {}
      }
    }
    if (method.equals("GET") && path.equals(List.of("plugins"))) {
      return EMPTY_LIST;
    }
    if (method.equals("GET") && path.equals(List.of("networks"))) {
      return EMPTY_LIST;
    }
    if (method.equals("GET") && path.equals(List.of("volumes"))) {
      return new DockerAnswer(200, "{\"Volumes\":[],\"Warnings\":null}\n");
    }
    if (method.equals("GET") && path.equals(List.of("system", "df"))) {
      return new DockerAnswer(
          200,
          "{\"LayersSize\":0,\"Images\":[],\"Containers\":[],\"Volumes\":[],\"BuildCache\":[]}\n");
    }
    if (path.isEmpty() || !ENGINE_PATHS.contains(path.get(0))) {
      return notFound("page not found");
    }
    // Clients read a 500 as an unreachable registry, and continue without a digest.
    return DockerAnswer.error(
        path.get(0).equals("distribution") || path.get(0).equals("auth") ? 500 : 400,
        "this node has no container engine, it runs its tasks as processes: use a node that runs"
            + " with --runtime docker");
  }

  private static final DockerAnswer EMPTY_LIST = new DockerAnswer(200, "[]\n");

  private static DockerAnswer notFound(String message) {
    return DockerAnswer.error(404, message);
  }

  /** Returns an image's or plugin's name, which may have slashes, without the final action. */
  private static String objectName(List<String> path) {
    return String.join("/", path.subList(1, Math.max(2, path.size() - 1)));
  }
}
