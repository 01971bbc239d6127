package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.names.DnsRedirect;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Installs the {@link DnsRedirect}s: rules inside a container that redirect its DNS to the swarm's
 * resolver. A file lists the installed ones, so that the agent finds them after a restart.
 */
final class DnsRedirects {
  /** 127.0.0.11, as the kernel lists the address of a socket. */
  private static final String ENGINE_DNS_HEX =
      ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN) ? "7F00000B:" : "0B00007F:";

  /**
   * Runs in the container's namespace. Its arguments are the container's address and the value for
   * {@code route_localnet}. Pids are reused, so only a namespace with that address gets rules. It
   * deletes conntrack's DNS entries, because open sockets would keep using the old resolver.
   */
  private static final String CHANGE_SCRIPT =
      """
      PATH=$PATH:/usr/sbin:/sbin
      set -- "$1" $(ip -o -4 address show to "$0/32")
      [ $# -gt 1 ] || [ "$1" = 0 ] || exit 0
      localnet() { [ -z "$2" ] || echo "$1" >"/proc/sys/net/ipv4/conf/$2/route_localnet"; }
      localnet "$1" "$3"
      nft -f - || { localnet 0 "$3"; exit 1; }
      conntrack -D -p udp -d 127.0.0.11 >/dev/null 2>&1 || true
      """;

  private final Path file;
  private final List<Installed> installed = new ArrayList<>();

  /**
   * @param udp the port of the engine's resolver; it changes when the engine restarts
   */
  record Installed(DnsRedirect dnsRedirect, String namespace, int udp) {}

  DnsRedirects(Path directory) {
    file = directory.resolve("detours");
  }

  /** Reads the file: another node of this machine may have written it. */
  void load() {
    installed.clear();
    byte[] json = HostFiles.read(file).getBytes(StandardCharsets.UTF_8);
    try {
      installed.addAll(
          json.length == 0 ? List.of() : EngineJson.log().listFromJson(json, Installed.class));
    } catch (MalformedJsonException _) {
      HostFiles.delete(file); // the wanted DNS redirects are installed again
    }
  }

  Set<DnsRedirect> inEffect() {
    return installed.stream().map(Installed::dnsRedirect).collect(Collectors.toSet());
  }

  /** Removes the DNS redirects that are not wanted. Call it before their resolvers are stopped. */
  void retain(Set<DnsRedirect> wanted) {
    for (Installed one : List.copyOf(installed)) {
      if (!wanted.contains(one.dnsRedirect())) {
        if (namespace(one.dnsRedirect()).equals(Optional.of(one.namespace()))) {
          change(one.dnsRedirect(), DnsRedirect.REMOVAL, false);
        }
        installed.remove(one);
        write();
      }
    }
  }

  /**
   * Installs the wanted DNS redirects. Call it once their resolvers answer.
   *
   * @param repair whether to check the ones that are installed
   * @return what went wrong
   */
  List<String> install(Set<DnsRedirect> wanted, boolean repair) {
    List<String> troubles = new ArrayList<>();
    Set<DnsRedirect> active = inEffect();
    for (DnsRedirect dnsRedirect : wanted) {
      try {
        if (repair || !active.contains(dnsRedirect)) {
          install(dnsRedirect);
        }
      } catch (NetworkFailure e) {
        if (namespace(dnsRedirect).isPresent()) {
          troubles.add(
              "the container at %s cannot resolve the swarm's names (%s): recreate it with --network"
                  .formatted(dnsRedirect.ip(), e.text()));
        }
      }
    }
    return troubles;
  }

  private void install(DnsRedirect dnsRedirect) {
    Optional<Installed> candidate =
        namespace(dnsRedirect)
            .flatMap(at -> port(dnsRedirect, "udp").map(udp -> new Installed(dnsRedirect, at, udp)))
            .filter(one -> !installed.contains(one));
    Optional<Integer> tcp = candidate.flatMap(_ -> port(dnsRedirect, "tcp"));
    if (candidate.isPresent() && tcp.isPresent()) {
      installed.removeIf(old -> old.dnsRedirect().equals(dnsRedirect));
      installed.add(candidate.get());
      write(); // record first: unrecorded rules would outlive their resolver
      try {
        change(dnsRedirect, dnsRedirect.rules(candidate.get().udp(), tcp.get()), true).orThrow();
      } catch (NetworkFailure e) {
        installed.remove(candidate.get());
        write();
        throw e;
      }
    }
  }

  private static Programs.ExitResult change(DnsRedirect dnsRedirect, String rules, boolean on) {
    String namespace = "--net=" + procFile(dnsRedirect, "ns/net");
    return Programs.run(
        List.of("nsenter", namespace, "sh", "-ec", CHANGE_SCRIPT, dnsRedirect.ip(), on ? "1" : "0"),
        rules);
  }

  /** Returns the process's network namespace; empty if it has exited or shares the agent's. */
  private static Optional<String> namespace(DnsRedirect dnsRedirect) {
    try {
      Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
      return Optional.of(Files.readSymbolicLink(procFile(dnsRedirect, "ns/net")))
          .filter(other -> !other.equals(own))
          .map(Path::toString);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<Integer> port(DnsRedirect dnsRedirect, String protocol) {
    return HostFiles.read(procFile(dnsRedirect, "net/" + protocol))
        .lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(
            row -> row.length > 2 && row[1].startsWith(ENGINE_DNS_HEX) && row[2].endsWith(":0000"))
        .map(row -> Integer.parseInt(row[1].substring(ENGINE_DNS_HEX.length()), 16))
        .findFirst();
  }

  private static Path procFile(DnsRedirect dnsRedirect, String name) {
    return Path.of("/proc", String.valueOf(dnsRedirect.pid()), name);
  }

  private void write() {
    if (installed.isEmpty()) {
      HostFiles.delete(file);
    } else {
      ResolverFiles.replace(file, EngineJson.log().toJson(installed), 0);
    }
  }
}
