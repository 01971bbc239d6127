package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Finds the swarm, for all commands. It connects only at the first request. */
public final class Target {

  private static final String SOCKET = "waggle.sock";

  @Option(names = "--data-dir", paramLabel = "DIR")
  Optional<String> dataDirectory = Optional.empty();

  /** What the manager has said about the client's certificate. */
  final Set<String> warnings = ConcurrentHashMap.newKeySet();

  private record DockerConfig(String currentContext) {}

  /** The swarm that {@code docker} would reach, else this machine's node. */
  public Connection dockerTarget(Caller caller) {
    if (dataDirectory.isPresent()) {
      return new Connection.Local(directory(caller).resolve(SOCKET));
    }
    Optional<String> host = caller.setting("DOCKER_HOST");
    if (host.isPresent()) {
      return named(caller, host.get(), warnings::add);
    }
    Path socket = (hasLocalNode(caller) ? directory(caller) : caller.systemData()).resolve(SOCKET);
    String context = context(caller);
    // The default context is the engine, which does not know Waggle's swarm.
    return context.equals("default") && Files.exists(socket)
        ? new Connection.Local(socket)
        : new DialStdio(caller, "context " + context, warnings::add);
  }

  /** Exactly what {@code docker} would reach. */
  static Connection named(Caller caller, String name, Consumer<String> warn) {
    return hostSocket(caller)
        .<Connection>map(Connection.Local::new)
        .orElseGet(() -> new DialStdio(caller, name, warn));
  }

  /**
   * This machine's node. Only a machine without a data directory follows DOCKER_HOST or the
   * context: a stopped node or a forgotten sudo must not send a change to another swarm.
   */
  public Connection localFirst(Invocation call) {
    Caller caller = call.caller();
    boolean remote =
        explicitDir(caller).isEmpty()
            && !Files.exists(caller.nodeDirectory())
            && !Files.exists(caller.systemData())
            && (caller.setting("DOCKER_HOST").isPresent() || !context(caller).equals("default"));
    return remote ? dockerTarget(caller) : local(call);
  }

  /** This machine's node, which must run. */
  public Connection.Local local(Invocation call) {
    Path socket = localSocket(call);
    if (!Files.exists(socket)) {
      throw new Failure(
          "no API socket in %s: start the node and run this on a manager as its user, or set --data-dir"
              .formatted(socket.getParent()));
    }
    return new Connection.Local(socket);
  }

  /** Returns the socket of this machine's node. Warns if DOCKER_HOST points elsewhere. */
  public Path localSocket(Invocation call) {
    Caller caller = call.caller();
    Path socket = directory(caller).resolve(SOCKET);
    boolean differs =
        caller.setting("DOCKER_HOST").isPresent()
            && !hostSocket(caller).map(Target::realPath).equals(Optional.of(realPath(socket)));
    if (differs && dataDirectory.isEmpty() && Files.exists(socket)) {
      call.terminal()
          .printErr("using this machine's node in " + socket.getParent() + ", not DOCKER_HOST");
    }
    return socket;
  }

  /** Returns the data directory, even of a stopped node: the user's, or else the system's. */
  public Path localDirectory(Invocation call) {
    Caller caller = call.caller();
    boolean system =
        explicitDir(caller).isEmpty()
            && !Files.exists(caller.nodeDirectory())
            && Files.isDirectory(caller.systemData());
    return realPath(system ? caller.systemData() : localSocket(call).resolveSibling(""));
  }

  private boolean hasLocalNode(Caller caller) {
    return explicitDir(caller).isPresent() || Files.exists(caller.nodeDirectory().resolve(SOCKET));
  }

  private Path directory(Caller caller) {
    return explicitDir(caller).orElseGet(caller::nodeDirectory);
  }

  private Optional<Path> explicitDir(Caller caller) {
    return dataDirectory
        .or(() -> caller.setting("WAGGLE_DATA_DIR"))
        .map(Path::of)
        .or(() -> hostSocket(caller).filter(path -> path.endsWith(SOCKET)).map(Path::getParent));
  }

  private static Optional<Path> hostSocket(Caller caller) {
    return caller
        .setting("DOCKER_HOST")
        .filter(host -> host.matches("unix://.+"))
        .map(host -> Path.of(host.substring("unix://".length())));
  }

  /** Resolves symbolic links, if the file exists. */
  public static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      return path;
    }
  }

  private static String context(Caller caller) {
    return caller.setting("DOCKER_CONTEXT").orElseGet(() -> currentContext(caller));
  }

  private static String currentContext(Caller caller) {
    Path file = caller.dockerConfig();
    try {
      String name =
          Files.exists(file)
              ? EngineJson.api()
                  .fromJson(Files.readAllBytes(file), DockerConfig.class)
                  .currentContext()
              : "";
      return name.isEmpty() ? "default" : name;
    } catch (IOException | MalformedJsonException _) {
      return "of " + file; // leave it to docker, as a guess could deploy to the wrong swarm
    }
  }
}
