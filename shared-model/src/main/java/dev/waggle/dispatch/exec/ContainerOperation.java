package dev.waggle.dispatch.exec;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All that a manager may ask of another node's engine. The names are part of the protocol. */
public enum ContainerOperation {
  INSPECT("GET", "containers", "json"),
  TOP("GET", "containers", "top"),
  STATS("GET", "containers", "stats"),
  LOGS("GET", "containers", "logs"),
  STAT_PATH("HEAD", "containers", "archive"),
  COPY_OUT("GET", "containers", "archive"),
  COPY_IN("PUT", "containers", "archive"),
  ATTACH("POST", "containers", "attach"),
  ATTACH_WEBSOCKET("GET", "containers", "attach/ws"),
  RESIZE("POST", "containers", "resize"),
  /** {@code docker attach} learns the exit code by it. */
  WAIT("POST", "containers", "wait"),
  /** {@code docker attach} passes Ctrl-C on by it. */
  SIGNAL("POST", "containers", "kill"),
  EXEC_CREATE("POST", "containers", "exec"),
  EXEC_START("POST", "exec", "start"),
  EXEC_RESIZE("POST", "exec", "resize"),
  EXEC_INSPECT("GET", "exec", "json");

  private final String method;
  private final String collection;
  private final String action;

  ContainerOperation(String method, String collection, String action) {
    this.method = method;
    this.collection = collection;
    this.action = action;
  }

  /**
   * The one that a request asks for.
   *
   * @param path its segments without the API version; the second names the container or the exec
   */
  public static Optional<ContainerOperation> of(String method, List<String> path) {
    if (path.size() < 3) {
      return Optional.empty();
    }
    String action = String.join("/", path.subList(2, path.size()));
    return Stream.of(values())
        .filter(
            it ->
                it.method.equals(method)
                    && it.collection.equals(path.get(0))
                    && it.action.equals(action))
        .findFirst();
  }

  /** Empty for one that only a newer version knows. */
  public static Optional<ContainerOperation> named(String name) {
    return Stream.of(values()).filter(it -> it.name().equals(name)).findFirst();
  }

  public String method() {
    return method;
  }

  /** Its path for the container or the exec of that id. */
  public String path(String id) {
    return "/" + collection + "/" + id + "/" + action;
  }

  public boolean isOfExec() {
    return collection.equals("exec");
  }

  /** Whether the engine may make the connection the streams of a process. */
  public boolean mayHijack() {
    return this == ATTACH || this == ATTACH_WEBSOCKET || this == EXEC_START;
  }
}
