package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Warns of secret plugins that mount the engine's socket, which has no swarm. The node cannot swap
 * in its own socket: the engine starts plugins first, and their open connections would remain.
 */
public final class EngineSocketPlugins {
  public static final String REMEDY =
      "give it the node's socket, see 'Plugins that rotate secrets' in docs/reference/differences.md";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record ListedPlugin(
      String name,
      boolean enabled,
      EnginePlugins.InstalledPluginConfig config,
      PluginSettings settings) {}

  private record PluginSettings(Optional<List<PluginMount>> mounts, Optional<List<String>> env) {}

  private record PluginMount(Optional<String> source) {}

  private EngineSocketPlugins() {}

  /** Returns a warning for each such enabled plugin; none if the engine does not answer. */
  public static List<String> warnings(Path engine) {
    try {
      HttpAnswer answer = new LocalHttp(engine).get("/plugins", TIMEOUT);
      return EngineJson.api().listFromJson(answer.body(), ListedPlugin.class).stream()
          .filter(plugin ->
              plugin.enabled()
                  && plugin.config().api().provides("secretprovider")
                  && uses(plugin.settings(), engine))
          .map(plugin ->
              "the plugin %s mounts the engine's socket, which has no swarm, so it cannot rotate secrets: %s"
                  .formatted(plugin.name(), REMEDY))
          .toList();
    } catch (IOException | MalformedJsonException | InvalidPathException _) {
      return List.of();
    }
  }

  private static boolean uses(PluginSettings settings, Path engine) {
    return !settings
            .env()
            .orElse(List.of())
            .contains("DOCKER_HOST=unix://" + SharedSocket.fileIn(SharedSocket.LINK_DIR))
        && settings.mounts().orElse(List.of()).stream()
            .flatMap(mount -> mount.source().stream())
            .anyMatch(source ->
                SharedSocket.isSame(source, engine)
                    || SharedSocket.isSame(source + "/" + engine.getFileName(), engine));
  }
}
