package dev.waggle.node.dns;

import dev.waggle.node.WholeFile;
import dev.waggle.node.dns.ContainerDns.Overlay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link ContainerDns} of a standalone container, written into the request to create it. */
public final class StandaloneDns {
  /** The label of such a container. Its value is a JSON object. */
  public static final String LABEL = "dev.waggle.dns";

  /**
   * The label's field that lists the nameservers given to the engine. The label alone proves
   * nothing, because {@code docker commit} copies it into an image without the nameservers.
   */
  public static final String FILLED = "Filled";

  private static final String TARGET = "/etc/resolv.conf";

  private StandaloneDns() {}

  /**
   * Changes {@code Dns}, {@code DnsOptions} and {@code Binds}. Reads a few small files.
   *
   * @param overlays not empty
   * @param onlyBridges whether its other networks are bridges, which lead to the host's relays
   * @param data the node's data directory
   */
  public static void fill(
      Map<String, @Nullable Object> hostConfig,
      List<Overlay> overlays,
      boolean onlyBridges,
      Path data) {
    fill(hostConfig, overlays, onlyBridges, data, HostDns.read(new EngineDns().read().resolver()));
  }

  static void fill(
      Map<String, @Nullable Object> hostConfig,
      List<Overlay> overlays,
      boolean onlyBridges,
      Path data,
      HostDns machine) {
    boolean malformed =
        Stream.of("Dns", "DnsOptions", "Binds")
            .anyMatch(key -> hostConfig.get(key) != null && !(hostConfig.get(key) instanceof List));
    if (malformed) {
      return; // the engine says what is wrong
    }
    ResolvConf requested =
        new ResolvConf(
            texts(hostConfig.get("Dns")),
            texts(hostConfig.get("DnsSearch")),
            texts(hostConfig.get("DnsOptions")));
    ContainerDns dns = ContainerDns.of(requested, machine, overlays, true);
    hostConfig.put("Dns", onlyBridges ? dns.relayedServers(overlays) : dns.servers());
    if (!dns.options().equals(requested.options())) {
      hostConfig.put("DnsOptions", dns.options());
    }
    if (dns.resolvConf().isPresent() && !mountsResolvConf(hostConfig)) {
      List<String> binds = new ArrayList<>(texts(hostConfig.get("Binds")));
      binds.add(store(data, dns.resolvConf().get()) + ":" + TARGET + ":ro,z");
      hostConfig.put("Binds", binds);
    }
  }

  private static boolean mountsResolvConf(Map<String, @Nullable Object> hostConfig) {
    return texts(hostConfig.get("Binds")).stream()
            .anyMatch(bind -> (bind + ":").contains(":" + TARGET + ":"))
        || (hostConfig.get("Mounts") instanceof List<?> mounts
            && mounts.stream()
                .anyMatch(one -> one instanceof Map<?, ?> m && TARGET.equals(m.get("Target"))));
  }

  /**
   * Stores the text in a file named by its hash. Containers share the file, because the node cannot
   * tell when to delete one.
   */
  private static synchronized Path store(Path data, String text) {
    Path directory = data.toAbsolutePath().resolve("resolv");
    Path file =
        directory.resolve(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)) + ".conf");
    try {
      if (Files.isDirectory(file)) {
        // The engine creates a directory if a container starts while the file is missing.
        Files.deleteIfExists(file);
      }
      if (!ResolvConf.read(file).equals(text)) {
        Files.createDirectories(directory);
        WholeFile.replace(file, text.getBytes(StandardCharsets.UTF_8), WholeFile.PUBLIC);
      }
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  private static List<String> texts(@Nullable Object value) {
    return value instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of();
  }
}
