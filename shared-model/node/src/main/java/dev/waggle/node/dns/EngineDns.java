package dev.waggle.node.dns;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The DNS settings of this machine's engine. Its API does not report them, so they are read from
 * its command line and its configuration file. Thread-safe.
 */
public final class EngineDns {
  private static final Path PROC = Path.of("/proc");
  private static final String CONFIGURATION = "/etc/docker/daemon.json";

  private volatile Optional<Path> process = Optional.empty();

  /**
   * @param hostGateways what {@code host-gateway} stands for, if not for the default bridge
   */
  public record Settings(ResolvConf resolver, List<String> hostGateways) {}

  /** Reads the settings. Uses the default file if no engine is visible, as in a container. */
  public Settings read() {
    Optional<Path> engine = process.filter(EngineDns::isEngine).or(EngineDns::find);
    process = engine;
    return parse(
        engine
            .map(at -> List.of(ResolvConf.read(at.resolve("cmdline")).split("\0")))
            .orElse(List.of()),
        file ->
            ResolvConf.read(
                engine
                    .map(at -> Path.of(at.toString(), file.startsWith("/") ? "root" : "cwd", file))
                    .orElseGet(() -> Path.of(file))));
  }

  /**
   * @param files gives the text of a file that the command line names
   */
  static Settings parse(List<String> command, UnaryOperator<String> files) {
    String file = flags(command, "--config-file").stream().findFirst().orElse(CONFIGURATION);
    Map<?, ?> json = object(files.apply(file));
    return new Settings(
        new ResolvConf(
            values(command, "--dns", json, "dns"),
            values(command, "--dns-search", json, "dns-search"),
            values(command, "--dns-opt", json, "dns-opts")),
        values(command, "--host-gateway-ip", json, "host-gateway-ip", "host-gateway-ips"));
  }

  private static List<String> values(
      List<String> command, String flag, Map<?, ?> json, String... keys) {
    List<String> values = flags(command, flag);
    for (String key : keys) {
      Object value = json.get(key);
      (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
          .map(String::valueOf)
          .filter(text -> !text.isEmpty())
          .forEach(values::add);
    }
    return values;
  }

  private static List<String> flags(List<String> command, String flag) {
    List<String> values = new ArrayList<>();
    for (int i = 1; i < command.size(); i++) {
      String word = command.get(i);
      if (command.get(i - 1).equals(flag)) {
        values.addAll(List.of(word.split(",")));
      } else if (word.startsWith(flag + "=")) {
        values.addAll(List.of(word.substring(flag.length() + 1).split(",")));
      }
    }
    return values;
  }

  private static Map<?, ?> object(String text) {
    try {
      return text.strip().startsWith("{") ? EngineJson.api().fromJson(text, Map.class) : Map.of();
    } catch (MalformedJsonException _) {
      return Map.of();
    }
  }

  private static Optional<Path> find() {
    try (Stream<Path> all = Files.list(PROC)) {
      return all.filter(EngineDns::isEngine).findFirst();
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /** The process must be root's, in this network namespace: anyone can fake the name. */
  private static boolean isEngine(Path process) {
    try {
      return ResolvConf.read(process.resolve("comm")).equals("dockerd\n")
          && ResolvConf.read(process.resolve("status")).contains("\nUid:\t0\t")
          && Files.readSymbolicLink(process.resolve("ns/net"))
              .equals(Files.readSymbolicLink(PROC.resolve("self/ns/net")));
    } catch (IOException _) {
      return false;
    }
  }
}
