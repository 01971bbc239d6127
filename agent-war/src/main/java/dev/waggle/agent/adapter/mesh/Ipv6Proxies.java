package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.spec.network.PortProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One {@link DockerProxy} for each published port that answers on IPv6: the kernel cannot translate
 * between the families. A port without one refuses IPv6, and serves IPv4 all the same. Confined to
 * one thread.
 */
final class Ipv6Proxies {
  private static final int MAX = 1_000;
  private static final Pattern PID_FILE = Pattern.compile("ipv6-(TCP|UDP|SCTP)-([0-9]{1,5})\\.pid");
  private static final String DISABLE_HINT = ", or run \"waggle settings ipv6=off\" on a manager";

  /** The time limit for one pass, which delays load balancer updates. The next pass continues. */
  private static final Duration LONGEST_PASS = Duration.ofSeconds(1);

  private static final Duration POLL = Duration.ofMillis(10);

  private final Path directory;
  private final Map<HostPort, ProcessHandle> running = new HashMap<>();

  /** The errors of proxies that failed to start. They are retried after the next rescan. */
  private final Map<HostPort, String> failures = new LinkedHashMap<>();

  Ipv6Proxies(Path directory) {
    this.directory = directory;
  }

  Set<HostPort> ports() {
    return Set.copyOf(running.keySet());
  }

  List<String> troubles() {
    String more = failures.size() > 1 ? " and " + (failures.size() - 1) + " more" : "";
    return failures.entrySet().stream()
        .limit(1)
        .map(first -> "no IPv6 on port " + first.getKey() + more + ": " + first.getValue())
        .toList();
  }

  /**
   * Stops the proxies of all other ports.
   *
   * @param rescan whether to rediscover the running proxies, as after a restart of the node
   */
  void retain(List<HostPort> ports, boolean rescan) {
    if (rescan) {
      failures.clear();
      findRunning();
    }
    Set<HostPort> wanted = Set.copyOf(ports);
    failures.keySet().retainAll(wanted);
    Map<HostPort, ProcessHandle> obsolete = new HashMap<>(running);
    obsolete.keySet().removeAll(wanted);
    running.keySet().retainAll(wanted);
    obsolete.values().forEach(ProcessHandle::destroyForcibly);
    obsolete.keySet().forEach(port -> HostFiles.delete(pidFile(port)));
    long startNanos = System.nanoTime();
    while (obsolete.values().stream().anyMatch(ProcessHandle::isAlive) && hasTime(startNanos)) {
      LockSupport.parkNanos(POLL.toNanos()); // await their exit, so that their ports are free
    }
  }

  /**
   * Starts the missing proxies, if the host has IPv6.
   *
   * @param release called for each port before its proxy binds it
   * @return whether {@code release} was called
   */
  boolean start(List<HostPort> wanted, Consumer<HostPort> release) {
    List<HostPort> missing =
        wanted.stream()
            .filter(port -> !running.containsKey(port) && !failures.containsKey(port))
            .toList();
    if (missing.isEmpty() || !HostScanner.hasIpv6()) {
      return false;
    }
    Optional<DockerProxy> proxy = DockerProxy.ofHost();
    long startNanos = System.nanoTime();
    boolean released = false;
    for (HostPort port : missing) {
      if (proxy.isEmpty()) {
        failures.put(port, "put the engine's docker-proxy on the node's PATH" + DISABLE_HINT);
      } else if (running.size() >= MAX) {
        failures.put(port, "at most " + MAX + " ports get it: publish fewer" + DISABLE_HINT);
      } else if (hasTime(startNanos)) {
        release.accept(port);
        released = true;
        try {
          running.put(port, proxy.get().start(port, pidFile(port)));
        } catch (NetworkFailure e) {
          failures.put(port, e.text());
        }
      }
    }
    return released;
  }

  private static boolean hasTime(long beganNanos) {
    return System.nanoTime() - beganNanos < LONGEST_PASS.toNanos();
  }

  private void findRunning() {
    running.clear();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher name = PID_FILE.matcher(file.getFileName().toString());
        if (name.matches()) {
          HostPort port =
              new HostPort(PortProtocol.valueOf(name.group(1)), Integer.parseInt(name.group(2)));
          HostFiles.process(file)
              .ifPresentOrElse(process -> running.put(port, process), () -> HostFiles.delete(file));
        }
      }
    } catch (IOException e) {
      throw new NetworkFailure("cannot list " + directory + ": " + e, e);
    }
  }

  private Path pidFile(HostPort port) {
    return directory.resolve("ipv6-" + port.protocol().name() + "-" + port.number() + ".pid");
  }
}
