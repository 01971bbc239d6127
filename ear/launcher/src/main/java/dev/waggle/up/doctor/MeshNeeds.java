package dev.waggle.up.doctor;

import static dev.waggle.up.doctor.Finding.fail;
import static dev.waggle.up.doctor.Finding.ok;
import static dev.waggle.up.doctor.Finding.unknown;
import static dev.waggle.up.doctor.Finding.warn;

import dev.waggle.node.Confinement;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The checks of what mesh mode needs: programs, kernel modules and settings. The kernel is tried in
 * a network namespace that ends with the trial, because no list of modules says what is built in or
 * forbidden.
 */
final class MeshNeeds {
  private static final String KERNEL = "kernel";
  private static final String SETTINGS = "settings";
  private static final double NEARLY_FULL = 0.9;

  /** With Debian's packages. */
  private static final List<Map.Entry<String, String>> PROGRAMS =
      List.of(
          Map.entry("ip", "iproute2"),
          Map.entry("bridge", "iproute2"),
          Map.entry("nft", "nftables"),
          Map.entry("conntrack", "conntrack"),
          Map.entry("dnsmasq", "dnsmasq-base"));

  /** One rule for each module of nftables that the mesh uses, and one that rewrites a header. */
  private static final String RULES =
      """
      table ip trial {
        chain translated {
          type nat hook postrouting priority 100;
          numgen inc mod 2 0 ct mark 1 masquerade
        }
        chain filtered {
          type filter hook input priority 0;
          fib daddr type local meta l4proto tcp reject with tcp reset
          ip saddr set 192.0.2.1
        }
      }
      table bridge trial {
        chain framed {
          type filter hook forward priority 0;
          meta mark set 1
        }
      }
      """;

  private final Machine machine;
  private final Confinement confinement;

  MeshNeeds(Machine machine) {
    this.machine = machine;
    this.confinement = new Confinement(machine::read);
  }

  List<Finding> check() {
    List<Finding> findings = new ArrayList<>(List.of(programs()));
    confinement
        .ofDnsmasq()
        .map(cause -> fail("programs", cause + ", so no name resolves", Confinement.ALLOW_DNSMASQ))
        .ifPresent(findings::add);
    findings.addAll(kernel());
    findings.addAll(settings());
    return findings;
  }

  private Finding programs() {
    List<Map.Entry<String, String>> missing =
        PROGRAMS.stream().filter(one -> machine.program(one.getKey()).isEmpty()).toList();
    if (missing.isEmpty()) {
      return ok("programs", names(PROGRAMS));
    }
    return fail(
        "programs",
        "overlay networks and published ports need " + names(missing),
        "apt-get install --no-install-recommends "
            + missing.stream()
                .map(Map.Entry::getValue)
                .distinct()
                .collect(Collectors.joining(" ")));
  }

  private static String names(List<Map.Entry<String, String>> programs) {
    return programs.stream().map(Map.Entry::getKey).collect(Collectors.joining(", "));
  }

  private List<Finding> kernel() {
    if (!machine.isRoot()) {
      return List.of(
          unknown(
              KERNEL,
              "only root can try the kernel, and only a node of root has networks across machines",
              "sudo waggle doctor"));
    }
    Optional<String> noTrial =
        machine.program("ip").isEmpty() || machine.program("nft").isEmpty()
            ? Optional.of("install ip and nft first")
            : tried("ip", "link", "");
    if (noTrial.isPresent()) {
      return List.of(unknown(KERNEL, "the modules cannot be tried: " + noTrial.get()));
    }
    List<Finding> findings = new ArrayList<>();
    lack("bridge", tried("ip", "link add trial type bridge", "")).ifPresent(findings::add);
    lack("veth", tried("ip", "link add trial type veth", "")).ifPresent(findings::add);
    lack("vxlan", tried("ip", "link add trial type vxlan id 1 dstport 4789", ""))
        .ifPresent(findings::add);
    Optional<String> noRules = tried("nft", "-f -", RULES);
    noRules
        .flatMap(confinement::ofRules)
        .map(cause -> fail(KERNEL, cause))
        .or(() -> lack("nf_tables", noRules))
        .ifPresent(findings::add);
    if (!machine.has("proc/sys/net/bridge")) {
      // Not loaded here: it sends the frames of all bridges to the firewall.
      lack("br_netfilter", machine.refusal(List.of("modprobe", "--dry-run", "br_netfilter"), ""))
          .ifPresent(findings::add);
    }
    if (findings.isEmpty()) {
      findings.add(ok(KERNEL, "bridge, veth, vxlan, nf_tables, br_netfilter"));
    }
    findings.add(wireGuard());
    return findings;
  }

  private Optional<String> tried(String program, String arguments, String input) {
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.add(machine.program(program).orElseThrow().toString());
    command.addAll(List.of(arguments.split(" ")));
    return machine.refusal(command, input);
  }

  private Optional<Finding> lack(String module, Optional<String> refusal) {
    String release = machine.read("proc/sys/kernel/osrelease");
    List<String> installed = machine.list("lib/modules");
    boolean replaced = !installed.isEmpty() && !installed.contains(release);
    return refusal.map(
        why ->
            replaced
                ? fail(
                    KERNEL,
                    "no " + module + ": an upgrade has removed the modules of the running kernel",
                    "reboot")
                : fail(KERNEL, "no " + module + " (" + why + ")", "modprobe " + module));
  }

  private Finding wireGuard() {
    boolean inKernel = tried("ip", "link add trial type wireguard", "").isEmpty();
    List<String> missing = new ArrayList<>();
    if (machine.program("wg").isEmpty()) {
      missing.add("wireguard-tools");
    }
    if (!inKernel && machine.program("wireguard-go").isEmpty()) {
      missing.add("wireguard-go");
    }
    return missing.isEmpty()
        ? ok(KERNEL, inKernel ? "wireguard" : "no wireguard, but wireguard-go replaces it")
        : warn(
            "programs",
            "encrypted networks need WireGuard",
            "apt-get install --no-install-recommends " + String.join(" ", missing));
  }

  /** The node sets what it needs, so only what it cannot set or does not own is wrong. */
  private List<Finding> settings() {
    List<Finding> findings = new ArrayList<>();
    String forward = "proc/sys/net/ipv4/ip_forward";
    boolean readOnly = machine.isRoot() && !Files.isWritable(machine.root().resolve(forward));
    if (readOnly) {
      findings.add(
          fail(
              SETTINGS,
              "/proc/sys is read-only, so the node cannot set up its bridges",
              "mount -o remount,rw /proc/sys"));
    }
    boolean forwards = machine.read(forward).equals("1");
    if (!forwards && machine.hasDevice("wb-")) {
      findings.add(
          fail(
              SETTINGS,
              "forwarding is off, so overlay networks carry nothing",
              "sysctl -w net.ipv4.ip_forward=1"));
    }
    long tracked = number("proc/sys/net/netfilter/nf_conntrack_count");
    long most = number("proc/sys/net/netfilter/nf_conntrack_max");
    if (most > 0 && (double) tracked / most >= NEARLY_FULL) {
      findings.add(
          warn(
              SETTINGS,
              "the conntrack table has %d of %d entries; when it is full, connections are dropped"
                  .formatted(tracked, most),
              "sysctl -w net.netfilter.nf_conntrack_max=" + most * 2));
    }
    return findings.isEmpty()
        ? List.of(ok(SETTINGS, forwards ? "forwarding is on" : "the node will turn forwarding on"))
        : findings;
  }

  private long number(String file) {
    String text = machine.read(file);
    return text.matches("\\d{1,15}") ? Long.parseLong(text) : 0;
  }
}
