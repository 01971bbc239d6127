package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a container's listening TCP sockets from the kernel.
 *
 * @param proc where {@code /proc} is mounted
 */
public record ContainerListeners(Path proc) {
  /** The local address and port of a socket in the state 0A, which is LISTEN. */
  private static final Pattern LISTENING =
      Pattern.compile(" *\\d+: ((?:\\p{XDigit}{8})+):(\\p{XDigit}{4}) \\S+ 0A ");

  /** The engine's own DNS server listens there, on a random port. */
  private static final String ENGINE_DNS = "127.0.0.11";

  /** Sandboxes such as gVisor and Kata keep their sockets out of the host's kernel. */
  private static final Pattern SHARES_KERNEL =
      Pattern.compile("(io\\.containerd\\.)?(runc|crun|nvidia)(\\.v2)?");

  /**
   * Returns the listeners in a fixed order, or empty if they may be hidden or not the container's.
   *
   * @param defaultRuntime the engine's
   */
  public Optional<List<Listener>> read(LocalTask task, String defaultRuntime) {
    ContainerStatus container = task.status().containerStatus().orElse(null);
    String runtime = task.assigned().run().flatMap(RunOptions::runtime).orElse(defaultRuntime);
    if (container == null
        || !SHARES_KERNEL.matcher(runtime).matches()
        || mayRedirectPorts(task.assigned())) {
      return Optional.empty();
    }
    Path process = proc.resolve(Long.toString(container.pid()));
    try {
      List<Listener> all = new ArrayList<>();
      if (Files.exists(process.resolve("net/tcp6"))) {
        all.addAll(table(process.resolve("net/tcp6")));
      }
      all.addAll(table(process.resolve("net/tcp")));
      // Checked last. In another PID namespace, or after an exit, the pid is another process's.
      return KernelText.read(process.resolve("cgroup")).contains(container.containerId())
          ? Optional.of(
              all.stream()
                  .filter(one -> !one.address().equals(ENGINE_DNS))
                  .distinct()
                  .sorted(Comparator.comparingInt(Listener::port).thenComparing(Listener::address))
                  .toList())
          : Optional.empty();
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /** With firewall rules of its own, a container can answer on a port where nothing listens. */
  private static boolean mayRedirectPorts(AssignedTask task) {
    return task.run().filter(RunOptions::privileged).isPresent()
        || task.spec().containerOrEmpty().capabilityAdd().orElse(List.of()).stream()
            .anyMatch(name -> name.matches("(?i)(CAP_)?NET_ADMIN|ALL"));
  }

  /** The kernel lists the listeners first, so the connections, which may be many, are not read. */
  private static List<Listener> table(Path file) throws IOException {
    List<Listener> found = new ArrayList<>();
    try (Stream<String> lines = Files.lines(file)) {
      for (Matcher row :
          lines.skip(1).map(LISTENING::matcher).takeWhile(Matcher::lookingAt).toList()) {
        found.add(new Listener(address(row.group(1)), Integer.parseInt(row.group(2), 16)));
      }
    }
    return found;
  }

  /** The kernel prints words of 32 bits in its byte order. An IPv4-mapped address becomes IPv4. */
  private static String address(String hex) throws UnknownHostException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
    }
    return Ipv6.canonical(InetAddress.getByAddress(bytes.array()).getHostAddress());
  }
}
