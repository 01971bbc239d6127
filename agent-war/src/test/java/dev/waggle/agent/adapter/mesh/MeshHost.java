package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.adapter.engine.process.ProcessEngine;
import dev.waggle.agent.core.mesh.PeerChecks;
import dev.waggle.agent.core.mesh.PeerChecks.Check;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.os.Programs;
import dev.waggle.json.EngineJson;
import dev.waggle.node.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * A {@link MeshPlane} in a JVM of its own, which runs in the network namespace of a machine. It has
 * a {@code /dev/null} of its own, and a directory for stub programs at the head of its PATH. Its
 * sockets of wireguard-go are its own, too: tests that run side by side give their tunnels the same
 * names.
 */
final class MeshHost implements AutoCloseable {
  /** The bridge of a local network on the fake engine. */
  static final String PROJECT = "br-0123456789ab";

  /** The target of a host port on the fake engine. */
  static final Audit.Proxied PROXIED = new Audit.Proxied("10.200.1.13", "tcp", 5432);

  private static final String ISOLATED =
      """
      mount -t tmpfs none "$0/dev"; mknod -m 666 "$0/dev/null" c 1 3
      mount --bind "$0/dev/null" /dev/null
      mkdir -p /run/wireguard "$0/wireguard"; mount --bind "$0/wireguard" /run/wireguard
      PATH=$0/bin:$PATH; exec "$@"
      """;

  private static final String CLIENTS = "clients.json";

  private final Path programs;
  private final Process process;
  private final BufferedReader answers;
  private final String key;

  /** A request to the other JVM, sent as one line of JSON. */
  record Asked(DesiredNetworks desired, boolean repair, Step step) {}

  enum Step {
    APPLY,
    REFRESH,
    CHECK_PEERS,
    IPV6_MTUS,
    STOP_ENGINE,
    START_ENGINE
  }

  MeshHost(String namespace, Path directory) throws IOException {
    programs = Files.createDirectories(directory.resolve("bin"));
    Files.createDirectories(directory.resolve("dev"));
    process =
        new ProcessBuilder(
                "nsenter",
                "--net=/run/netns/" + namespace,
                "unshare",
                "--mount",
                "sh",
                "-ec",
                ISOLATED,
                directory.toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                MeshHost.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    answers = process.inputReader(StandardCharsets.UTF_8);
    key = answer().strip();
  }

  String tunnelKey() {
    return key;
  }

  /** Replaces a program with a script of {@code /mesh}. {@code $real} names the original. */
  void standIn(String program, String script) throws IOException {
    Path file = programs.resolve(program);
    Files.writeString(
        file, "#!/bin/sh\nreal=" + Programs.path(program) + "\n" + Namespaces.resource(script));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  Path standInFile(String program) {
    return programs.resolve(program);
  }

  void removeStandIn(String program) throws IOException {
    Files.delete(programs.resolve(program));
  }

  /** Sets the DNS clients for the next {@link Step#REFRESH}; empty for the process runtime. */
  void setDnsClients(Optional<DnsClients> clients) throws IOException {
    Path file = programs.resolveSibling(CLIENTS);
    Files.deleteIfExists(file);
    if (clients.isPresent()) {
      Files.writeString(file, EngineJson.log().toJson(clients.get()));
    }
  }

  /** Runs a script that sees the network and the files of this JVM. */
  String sh(String script) {
    return Programs.run(
            List.of(
                "nsenter", "-m", "-n", "-t", String.valueOf(process.pid()), "sh", "-ec", script),
            "")
        .orThrow()
        .strip();
  }

  /**
   * Applies the desired state and returns the reported and logged problems; empty if there are
   * none.
   */
  String apply(DesiredNetworks desired, boolean repair) {
    return ask(new Asked(desired, repair, Step.APPLY));
  }

  /** Does one round of {@link PeerChecks}; returns the addresses that gave no answer. */
  String checkPeers(DesiredNetworks desired) {
    return ask(new Asked(desired, false, Step.CHECK_PEERS));
  }

  /** Returns the MTU that the host detects for each of its IPv6 addresses. */
  String ipv6Mtus(DesiredNetworks desired) {
    return ask(new Asked(desired, false, Step.IPV6_MTUS));
  }

  /**
   * Runs a step. While the engine is stopped, the plane reapplies the last desired state on demand.
   */
  void engine(Step step, DesiredNetworks desired) {
    ask(new Asked(desired, false, step));
  }

  private String ask(Asked asked) {
    try {
      process.getOutputStream().write(EngineJson.log().toJsonBytes(asked));
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
      return answer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private String answer() {
    return answers
        .lines()
        .takeWhile(line -> !line.equals("."))
        .filter(line -> !line.startsWith("Picked up "))
        .collect(Collectors.joining("\n"));
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path directory = Path.of(arguments[0]);
    FakeBridges engine = new FakeBridges(new ProcessEngine(directory, "boot").bridges()::reconcile);
    engine.clients = Optional.of(directory.resolve(CLIENTS));
    engine.audit = Optional.of(Audit.CLEAN.with(List.of(PROXIED), List.of(PROJECT)));
    MeshPlane plane = new MeshPlane(engine, directory.resolve("key"));
    AtomicReference<DesiredNetworks> last = new AtomicReference<>();
    Executor reconciler = Executors.newSingleThreadExecutor(work -> Threads.daemon("keeper", work));
    plane.watch(() ->
        reconciler.execute(() -> {
          synchronized (plane) {
            if (engine.isStopped()) {
              plane.apply(last.get(), false);
            }
          }
        }));
    System.out.println(plane.missingSupport().or(plane::tunnelKey).orElseThrow() + "\n.");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Asked asked = EngineJson.log().fromJson(line.getBytes(StandardCharsets.UTF_8), Asked.class);
      synchronized (plane) {
        switch (asked.step()) {
          case APPLY -> {
            last.set(asked.desired());
            apply(plane, asked);
          }
          case REFRESH -> {
            CountDownLatch done = new CountDownLatch(1);
            plane.refresh(done::countDown);
            done.await();
          }
          case CHECK_PEERS -> {
            List<Check> due = new PeerChecks().due(asked.desired(), true);
            due.removeAll(TcpProbes.probe(due));
            due.forEach(check -> System.out.println(check.to()));
          }
          case IPV6_MTUS -> HostScanner.scan().ipv6().forEach(own -> System.out.println(own.mtu()));
          case STOP_ENGINE -> engine.stop();
          case START_ENGINE -> engine.start();
        }
      }
      System.out.println(".");
    }
  }

  private static void apply(MeshPlane plane, Asked asked) throws InterruptedException {
    DataPlane.Result result = plane.apply(asked.desired(), asked.repair());
    for (int tries = 0;
        (result.namesPending() || !result.unready().isEmpty()) && tries < 300;
        tries++) {
      Thread.sleep(100);
      result = plane.apply(asked.desired(), false);
    }
    result.unready().values().forEach(System.out::println);
    result.troubles().forEach(System.out::println);
  }
}
