package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.unknown;
import static dev.waggle.cli.doctor.Finding.warn;

import dev.waggle.node.host.Confinement;
import dev.waggle.node.host.KernelTrial;
import dev.waggle.node.host.MeshPrograms;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the prerequisites of mesh mode: programs, kernel modules and sysctl settings. */
final class MeshNeeds {
  private static final String KERNEL = "kernel";
  private static final String SETTINGS = "settings";
  private static final double NEARLY_FULL = 0.9;

  private final Machine machine;
  private final Confinement confinement;

  MeshNeeds(Machine machine) {
    this.machine = machine;
    this.confinement = new Confinement(machine::read);
  }

  List<Finding> check() {
    List<Finding> findings = new ArrayList<>(List.of(programs()));
    confinement
        .dnsmasqProblem()
        .map(cause -> fail("programs", cause + ", so no name resolves", Confinement.ALLOW_DNSMASQ))
        .ifPresent(findings::add);
    findings.addAll(kernel());
    findings.addAll(settings());
    return findings;
  }

  private Finding programs() {
    return MeshPrograms.missing(program -> machine.program(program).isPresent())
        .map(missing ->
            fail(
                "programs",
                "overlay networks and published ports need " + missing.names(),
                machine.installCommand(missing.programs())))
        .orElse(ok("programs", MeshPrograms.ALL.names()));
  }

  private List<Finding> kernel() {
    if (!machine.isRoot()) {
      return List.of(
          unknown(
              KERNEL,
              "only root can try the kernel, and only a node of root has networks across machines",
              "sudo waggle doctor"));
    }
    Optional<String> obstacle =
        machine.program("ip").isEmpty() || machine.program("nft").isEmpty()
            ? Optional.of("install ip and nft first")
            : errorOf(KernelTrial.NAMESPACE);
    if (obstacle.isPresent()) {
      return List.of(unknown(KERNEL, "the modules cannot be tried: " + obstacle.get()));
    }
    List<Finding> findings = new ArrayList<>();
    for (KernelTrial trial : KernelTrial.REQUIRED) {
      Optional<String> refusal = errorOf(trial);
      refusal
          .flatMap(why -> confinement.explain(trial, why))
          .map(cause -> fail(KERNEL, cause))
          .or(() -> missingModule(trial.module(), refusal))
          .ifPresent(findings::add);
    }
    if (!machine.has("proc/sys/net/bridge")) {
      // Only a dry run: loading the module would send all bridged frames to the firewall.
      missingModule(
              "br_netfilter", machine.errorOf(List.of("modprobe", "--dry-run", "br_netfilter"), ""))
          .ifPresent(findings::add);
    }
    if (findings.isEmpty()) {
      findings.add(ok(KERNEL, "bridge, veth, vxlan, nf_tables, br_netfilter"));
    }
    findings.add(wireGuard());
    return findings;
  }

  private Optional<String> errorOf(KernelTrial trial) {
    return machine.errorOf(
        trial.command(program -> machine.program(program).orElseThrow().toString()), trial.input());
  }

  private Optional<Finding> missingModule(String module, Optional<String> refusal) {
    String release = machine.read("proc/sys/kernel/osrelease");
    List<String> installed = machine.list("lib/modules");
    boolean kernelUpgraded = !installed.isEmpty() && !installed.contains(release);
    return refusal.map(why ->
        kernelUpgraded
            ? fail(
                KERNEL,
                "no " + module + ": an upgrade has removed the modules of the running kernel",
                "reboot")
            : fail(KERNEL, "no " + module + " (" + why + ")", "modprobe " + module));
  }

  private Finding wireGuard() {
    boolean inKernel = errorOf(KernelTrial.WIREGUARD).isEmpty();
    List<String> missing = new ArrayList<>();
    if (machine.program("wg").isEmpty()) {
      missing.add("wg");
    }
    if (!inKernel && machine.program("wireguard-go").isEmpty()) {
      missing.add("wireguard-go");
    }
    return missing.isEmpty()
        ? ok(KERNEL, inKernel ? "wireguard" : "no wireguard, but wireguard-go replaces it")
        : warn("programs", "encrypted networks need WireGuard", machine.installCommand(missing));
  }

  /** Reports only the sysctl settings that the node cannot set or does not manage. */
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
    long max = number("proc/sys/net/netfilter/nf_conntrack_max");
    if (max > 0 && (double) tracked / max >= NEARLY_FULL) {
      findings.add(
          warn(
              SETTINGS,
              "the conntrack table has %d of %d entries; when it is full, connections are dropped"
                  .formatted(tracked, max),
              "sysctl -w net.netfilter.nf_conntrack_max=" + max * 2));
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
