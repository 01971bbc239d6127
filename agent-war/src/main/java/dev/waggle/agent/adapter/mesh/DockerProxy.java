package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.spec.network.PortProtocol;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the engine's {@code docker-proxy} to relay a published port's IPv6 clients to IPv4. */
record DockerProxy(Path program, int uid) {
  private static final String NAME = "docker-proxy";

  /** Caps the proxy's sockets: each sender holds a UDP port for 90 s, and DNS needs ports too. */
  private static final int UDP_SOCKETS = 4_096;

  /**
   * Runs the proxy in its own session, so that it outlives the node. The proxy reports its start on
   * descriptor 3. It ignores the last argument, which identifies the process later.
   */
  private static final String DETACH =
      """
      setsid -f sh -c 'echo $$ >"$0" && exec "$@" -- "--pid-file=$0"' "$@" \\
        3>&1 >/dev/null 2>&1 </dev/null | timeout 10 cat
      """;

  /** Finds the program. It runs as the resolvers' user, so that no task can signal it. */
  static Optional<DockerProxy> ofHost() {
    return Programs.find(NAME)
        .or(() ->
            Stream.of("/usr/local/libexec/docker", "/usr/libexec/docker", "/usr/libexec")
                .map(directory -> Path.of(directory, NAME))
                .filter(Files::isExecutable)
                .findFirst())
        .map(program -> new DockerProxy(program, Dnsmasq.ofHost().uid()));
  }

  /**
   * Starts the proxy, and returns once it listens. It forwards to {@link MeshDevices#HOST}, because
   * a loopback target would expose local programs whenever the mesh's rules are missing.
   */
  ProcessHandle start(HostPort port, Path pidFile) {
    String privileges =
        "--reuid %s --regid 65534 --clear-groups --no-new-privs --inh-caps +net_bind_service --ambient-caps +net_bind_service"
            .formatted(uid);
    String proxyArgs =
        "-proto %1$s -host-ip :: -host-port %2$s -container-ip %3$s -container-port %2$s"
            .formatted(port.protocol().apiName(), port.number(), MeshDevices.HOST);
    List<String> command = new ArrayList<>(List.of("sh", "-c", DETACH, "sh", pidFile.toString()));
    if (port.protocol() == PortProtocol.UDP) {
      command.addAll(List.of(Programs.path("prlimit"), "--nofile=" + UDP_SOCKETS));
    }
    command.add(Programs.path("setpriv"));
    command.addAll(List.of(privileges.split(" ")));
    command.add(program.toString());
    command.addAll(List.of(proxyArgs.split(" ")));
    List<String> output = Programs.run(command, "").out().lines().toList();
    Optional<ProcessHandle> process = HostFiles.process(pidFile);
    if (process.isPresent() && output.equals(List.of("0"))) {
      return process.get();
    }
    process.ifPresent(ProcessHandle::destroyForcibly);
    throw new NetworkFailure(
        output.size() > 1
            ? output.get(1)
            : program + " does not start: check that every user may run it");
  }
}
