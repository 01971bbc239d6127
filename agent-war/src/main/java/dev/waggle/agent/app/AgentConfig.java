package dev.waggle.agent.app;

import dev.waggle.protocol.network.NetworkMode;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * The agent's settings, read once at start-up.
 *
 * @param runtime how tasks run
 * @param networks how overlay networks are carried
 * @param hostname the node's name; empty for the host's
 * @param nanoCpus share of the engine's CPUs that is this node's; empty for all
 * @param memoryBytes share of its memory; empty for all
 * @param reportsUsage whether the node reports usage
 * @param exitOnFailure whether a node that cannot start ends its JVM
 */
record AgentConfig(
    Path dataDir,
    URI engine,
    Runtime runtime,
    NetworkMode networks,
    Optional<String> hostname,
    Optional<Long> nanoCpus,
    Optional<Long> memoryBytes,
    boolean reportsUsage,
    boolean exitOnFailure) {

  AgentConfig {
    if (runtime == Runtime.PROCESS && networks == NetworkMode.LOCAL) {
      throw new IllegalArgumentException(
          "--networks local needs a Docker Engine: leave it out with --runtime process");
    }
  }

  enum Runtime {
    DOCKER("docker"),
    PROCESS("process");

    private final String setting;

    Runtime(String setting) {
      this.setting = setting;
    }

    String setting() {
      return setting;
    }

    static boolean isKnown(String setting) {
      return Stream.of(values()).anyMatch(runtime -> runtime.setting.equals(setting));
    }

    private static Runtime of(String setting) {
      for (Runtime runtime : values()) {
        if (runtime.setting.equals(setting)) {
          return runtime;
        }
      }
      throw new IllegalArgumentException("waggle.runtime is docker or process, not " + setting);
    }
  }

  /**
   * @throws IllegalArgumentException with one line that names the setting that is wrong
   */
  static AgentConfig from(Config config) {
    return new AgentConfig(
        Path.of(text(config, "waggle.data.dir").orElse("/var/lib/waggle")).toAbsolutePath(),
        URI.create(text(config, "waggle.engine").orElse("unix:///var/run/docker.sock")),
        Runtime.of(text(config, "waggle.runtime").orElse(Runtime.DOCKER.setting())),
        networks(text(config, "waggle.networks").orElse("mesh")),
        text(config, "waggle.hostname"),
        text(config, "waggle.cpus").map(AgentConfig::nanoCpus),
        text(config, "waggle.memory").map(AgentConfig::bytes),
        reportsUsage(text(config, "waggle.usage").orElse("on")),
        text(config, "waggle.exit.on.failure").filter("true"::equals).isPresent());
  }

  private static Optional<String> text(Config config, String key) {
    return config.getOptionalValue(key, String.class).filter(value -> !value.isBlank());
  }

  private static NetworkMode networks(String setting) {
    return switch (setting) {
      case "mesh" -> NetworkMode.MESH;
      case "local" -> NetworkMode.LOCAL;
      default ->
          throw new IllegalArgumentException("waggle.networks is mesh or local, not " + setting);
    };
  }

  private static boolean reportsUsage(String setting) {
    return switch (setting) {
      case "on" -> true;
      case "off" -> false;
      default -> throw new IllegalArgumentException("waggle.usage is on or off, not " + setting);
    };
  }

  private static long nanoCpus(String cpus) {
    try {
      return requirePositive(new BigDecimal(cpus).movePointRight(9).longValueExact());
    } catch (ArithmeticException | NumberFormatException e) {
      throw new IllegalArgumentException("waggle.cpus is a number of CPUs, not " + cpus, e);
    }
  }

  private static long bytes(String memory) {
    try {
      return requirePositive(Long.parseLong(memory));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("waggle.memory is a number of bytes, not " + memory, e);
    }
  }

  private static long requirePositive(long number) {
    if (number <= 0) {
      throw new NumberFormatException("not positive: " + number);
    }
    return number;
  }
}
