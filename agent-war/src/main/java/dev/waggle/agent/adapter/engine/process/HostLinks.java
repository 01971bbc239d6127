package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The host's network devices, by {@code ip}. Calls block and throw {@link NetworkFailure}. */
final class HostLinks {
  private static final Pattern LINK =
      Pattern.compile(
          "(?m)^\\d+: ([^:@]+)\\S* <(.*?)> mtu (\\d+)(?:.*? master (\\S+))?(?:.* alias (.*))?");

  /** A device; its master and its alias are empty if it has none. */
  record Link(String name, boolean up, int mtu, String master, String alias) {}

  private final List<String> nsPrefix;

  /**
   * @param nsPrefix a command prefix that enters the host's network namespace; empty for none
   */
  HostLinks(List<String> nsPrefix) {
    this.nsPrefix = List.copyOf(nsPrefix);
  }

  List<Link> links() {
    return LINK.matcher(run(List.of("link show")))
        .results()
        .map(line ->
            new Link(
                line.group(1),
                List.of(line.group(2).split(",")).contains("UP"),
                Integer.parseInt(line.group(3)),
                Objects.toString(line.group(4), ""),
                Objects.toString(line.group(5), "")))
        .toList();
  }

  /** Deletes a device; fine if it is gone. */
  void delete(String name) {
    try {
      run(List.of("link delete " + name));
    } catch (NetworkFailure e) {
      if (links().stream().anyMatch(link -> link.name().equals(name))) {
        throw e;
      }
    }
  }

  /** Runs commands of {@code ip} until one fails, and returns what they print. */
  String run(List<String> commands) {
    List<String> line = new ArrayList<>(nsPrefix);
    // The prefix command searches only the PATH, which may lack ip, so pass the full path.
    line.add(nsPrefix.isEmpty() ? "ip" : Programs.path("ip"));
    line.addAll(List.of("-oneline", "-batch", "-"));
    return Programs.run(line, String.join("\n", commands) + "\n").orThrow();
  }
}
