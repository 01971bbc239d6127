package dev.waggle.manager.adapter.host;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.EnginePlugins;
import dev.waggle.node.EnginePlugins.UnusableException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a legacy plugin, which runs outside the engine, by its socket or its spec file.
 *
 * @param root the root of the file system
 */
public record LegacyPlugins(Path root) {
  static final String ACCEPT = "Accept: application/vnd.docker.plugins.v1.2+json";

  /** The plugin locations, in the order in which Docker searches them. */
  private static final List<String> LOCATIONS =
      List.of(
          "run/docker/plugins/*.sock",
          "run/docker/plugins/*/*.sock",
          "etc/docker/plugins/*.spec",
          "etc/docker/plugins/*/*.spec",
          "etc/docker/plugins/*.json",
          "etc/docker/plugins/*/*.json",
          "usr/lib/docker/plugins/*.spec",
          "usr/lib/docker/plugins/*/*.spec",
          "usr/lib/docker/plugins/*.json",
          "usr/lib/docker/plugins/*/*.json");

  /** Restricts plugin names, because they are user input that becomes part of a path. */
  private static final Pattern NAME = Pattern.compile("\\w[\\w.:@-]*");

  private static final Pattern UNIX = Pattern.compile("unix://(/\\p{Print}+)");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 64 << 10;

  /** The part of a plugin's {@code NAME.json} that Waggle reads. */
  public record PluginFile(String addr) {}

  /** The answer to {@code Plugin.Activate}. */
  public record PluginManifest(Optional<List<String>> capabilities) {}

  /**
   * Returns the plugin's socket. Activates the plugin each time, as it may have restarted.
   *
   * @throws UnusableException if it is missing, has no unix socket, or lacks the capability
   * @throws IOException if it does not answer
   */
  Path socket(String name, String capability) throws IOException {
    if (!NAME.matcher(name).matches()) {
      throw EnginePlugins.notFound(name);
    }
    Path file =
        LOCATIONS.stream()
            .map(location -> root.resolve(location.replace("*", name)))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() -> EnginePlugins.notFound(name));
    Path socket = file.toString().endsWith(".sock") ? file : socketIn(file);
    if (!capabilities(name, socket).contains(capability)) {
      throw new UnusableException(
          "legacy plugin: Plugin does not implement the requested driver: plugin=\"%s\", requested implementation=\"%s\""
              .formatted(name, capability));
    }
    return socket;
  }

  private static Path socketIn(Path file) throws IOException {
    String address;
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
      address =
          file.toString().endsWith(".json")
              ? EngineJson.api().fromJson(text, PluginFile.class).addr()
              : text.strip();
    } catch (MalformedJsonException _) {
      address = "";
    }
    Matcher unix = UNIX.matcher(address);
    if (!unix.matches()) {
      throw new UnusableException("legacy plugin: " + file + " must have a unix:// address");
    }
    return Path.of(unix.group(1));
  }

  private static List<String> capabilities(String name, Path socket) throws IOException {
    try (LocalHttpExchange call =
        new LocalHttp(socket).send("POST", "/Plugin.Activate", "", TIMEOUT, ACCEPT)) {
      HttpAnswer answer = call.answer(MAX_BYTES);
      if (!answer.isSuccess()) {
        throw new IOException("it answered " + answer.status());
      }
      return EngineJson.api()
          .fromJson(answer.body(), PluginManifest.class)
          .capabilities()
          .orElse(List.of());
    } catch (MalformedJsonException _) {
      return List.of();
    } catch (IOException e) {
      throw new IOException("cannot activate plugin " + name + ": " + e.getMessage(), e);
    }
  }
}
