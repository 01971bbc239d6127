package dev.waggle.protocol.exec;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls a manager may make to another node's engine. The names are part of the protocol. */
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
  /** {@code docker attach} uses this to get the exit code. */
  WAIT("POST", "containers", "wait"),
  /** {@code docker attach} uses this to forward Ctrl-C. */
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
   * Returns the operation that matches a request.
   *
   * @param path the segments after the API version; the second names the container or the exec
   */
  public static Optional<ContainerOperation> of(String method, List<String> path) {
    if (path.size() < 3) {
      return Optional.empty();
    }
    String action = String.join("/", path.subList(2, path.size()));
    return Stream.of(values())
        .filter(it ->
            it.method.equals(method)
                && it.collection.equals(path.getFirst())
                && it.action.equals(action))
        .findFirst();
  }

  /** Returns the operation of that name, or empty if only a newer version knows it. */
  public static Optional<ContainerOperation> named(String name) {
    return Stream.of(values()).filter(it -> it.name().equals(name)).findFirst();
  }

  public String method() {
    return method;
  }

  /** The engine API path for the container or exec with that id. */
  public String path(String id) {
    return "/" + collection + "/" + id + "/" + action;
  }

  public boolean isOfExec() {
    return collection.equals("exec");
  }

  /** Whether the engine may hijack the connection for a process's standard streams. */
  public boolean mayHijack() {
    return this == ATTACH || this == ATTACH_WEBSOCKET || this == EXEC_START;
  }
}
