package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the socket of a plugin that the host's engine manages ({@code docker plugin ls}). */
public final class EnginePlugins {
  /** Docker uses this path for any {@code --exec-root}, because socket paths must be short. */
  private static final Path SOCKETS = Path.of("/run/docker/plugins");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Valid plugin names. They are user input, and become part of a request path to the engine. */
  private static final Pattern NAME = Pattern.compile("(?!.*/[./])\\w[\\w.:/@-]{0,511}");

  private final Path engineSocket;
  private final LocalHttp engine;
  private final Path sockets;

  /** The plugin is missing, disabled or lacks the capability. The message is Docker's. */
  public static class UnusableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnusableException(String message) {
      super(message);
    }
  }

  /** The engine manages no plugin of that name. */
  public static final class MissingException extends UnusableException {
    private static final long serialVersionUID = 1L;

    MissingException(String name) {
      super("plugin \"" + name + "\" not found");
    }
  }

  /** The part of {@code GET /plugins/NAME/json} that Waggle reads. */
  public record InstalledPlugin(String id, boolean enabled, InstalledPluginConfig config) {}

  /** The plugin's {@code config.json}. */
  public record InstalledPluginConfig(PluginApi api) {}

  /**
   * @param types such as {@code docker.secretprovider/1.0}
   */
  public record PluginApi(String socket, List<String> types) {
    boolean provides(String capability) {
      return types.stream().anyMatch(type -> type.startsWith("docker." + capability + "/"));
    }
  }

  public EnginePlugins(Path engineSocket) {
    this(engineSocket, SOCKETS);
  }

  /**
   * @param sockets has a directory for each plugin, named by its id
   */
  public EnginePlugins(Path engineSocket, Path sockets) {
    this.engine = new LocalHttp(engineSocket);
    this.sockets = sockets;
    this.engineSocket = engineSocket;
  }

  /**
   * Asks the engine for the plugin's socket, which a reinstall changes. Times out after 10 s.
   *
   * @param name with or without its tag
   * @param capability such as {@code secretprovider} or {@code csinode}
   * @throws UnusableException if the plugin is missing, disabled, or lacks the capability
   * @throws IOException if the engine does not answer
   */
  public Path socket(String name, String capability) throws IOException {
    InstalledPlugin plugin = inspect(name);
    if (!plugin.enabled()) {
      throw new UnusableException("plugin " + name + " found but disabled");
    }
    PluginApi api = plugin.config().api();
    if (!api.provides(capability)) {
      throw new UnusableException("plugin does not provide \"" + capability + "\" capability");
    }
    return Path.of(sockets.toString(), plugin.id(), api.socket());
  }

  /** Whether the socket directory shows that no plugin runs. Does not ask the engine. */
  public boolean noneRuns() {
    String[] entries = sockets.toFile().list();
    return entries != null && entries.length == 0;
  }

  /** The warnings of {@link EngineSocketPlugins}. Asks the engine only if a plugin is running. */
  public List<String> warnings() {
    return Files.isReadable(sockets) && !noneRuns()
        ? EngineSocketPlugins.warnings(engineSocket)
        : List.of();
  }

  private InstalledPlugin inspect(String name) throws IOException {
    if (NAME.matcher(name).matches()) {
      HttpAnswer answer = fetch(name);
      if (answer.isSuccess()) {
        try {
          return EngineJson.api().fromJson(answer.body(), InstalledPlugin.class);
        } catch (MalformedJsonException e) {
          throw new IOException("cannot read what the engine says of plugin " + name, e);
        }
      }
      if (answer.status() != 404 && answer.status() != 400) {
        throw new IOException("the engine answered " + answer.status() + " for plugin " + name);
      }
    }
    throw notFound(name);
  }

  private HttpAnswer fetch(String name) throws IOException {
    try {
      return engine.get("/plugins/" + name + "/json", TIMEOUT);
    } catch (IOException e) {
      throw new IOException("cannot ask the engine for plugin " + name + ": " + e.getMessage(), e);
    }
  }

  public static UnusableException notFound(String name) {
    return new MissingException(name);
  }
}
