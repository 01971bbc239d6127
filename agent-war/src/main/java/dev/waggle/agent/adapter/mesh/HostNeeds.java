package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshRules;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.Confinement;
import dev.waggle.node.host.Distribution;
import dev.waggle.node.host.KernelTrial;
import dev.waggle.node.host.MeshPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a host must have for the mesh: privileges, {@link MeshPrograms} and a kernel that fits. */
final class HostNeeds {
  static final Confinement CONFINEMENT =
      new Confinement(file -> HostFiles.read(Path.of("/", file)));

  private static final Distribution DISTRIBUTION =
      Distribution.of(file -> HostFiles.read(Path.of("/", file)));
  private static final int NET_ADMIN = 12;
  private static final int SYS_ADMIN = 21;

  private HostNeeds() {}

  /** Describes what the host lacks, with the command that fixes it; empty if nothing. */
  static Optional<String> missingSupport() {
    return missingSupport(
            hasCapability(NET_ADMIN), program -> Programs.find(program).isPresent(), DISTRIBUTION)
        .or(HostNeeds::missingKernelFeature);
  }

  private static Optional<String> missingKernelFeature() {
    return KernelTrial.REQUIRED.stream()
        .flatMap(
            trial -> trialError(trial).map(why -> failureMessage(trial, why, CONFINEMENT)).stream())
        .findFirst();
  }

  static String failureMessage(KernelTrial trial, String why, Confinement confinement) {
    return confinement
        .explain(trial, why)
        .map(cause -> "no overlay networks: " + cause)
        .orElse(
            "overlay networks need the kernel's %s (%s): modprobe %s"
                .formatted(trial.subject(), why, trial.module()));
  }

  static Optional<String> missingSupport(
      boolean privileged, Predicate<String> installed, Distribution distribution) {
    if (!privileged) {
      // docker service ps shows only the first 30 characters, and service create 74.
      return Optional.of(
          "ports need root or Docker, or --publish mode=host,published=N,target=N. Networks need"
              + " root or Docker, too: start the node as root, or beside a Docker Engine with"
              + " --networks local");
    }
    return MeshPrograms.missing(installed)
        .map(it ->
            "overlay networks need " + it.names() + ": " + distribution.install(it.programs()));
  }

  /** Suggests wireguard-go only if the kernel lacks WireGuard, since some distributions lack it. */
  static String wireGuardAdvice(boolean inKernel) {
    return "encrypted networks need WireGuard: "
        + DISTRIBUTION.install(inKernel ? List.of("wg") : List.of("wg", "wireguard-go"));
  }

  static boolean kernelHasWireGuard() {
    return trialError(KernelTrial.WIREGUARD).isEmpty();
  }

  /** Checks for conntrack timeout policies with a dry run of {@code nft}. */
  static boolean kernelHasTimeouts() {
    return Programs.run("nft --check -f -", MeshRules.timeoutTrial()).succeeded();
  }

  /**
   * Loads br_netfilter. Call it only when needed: it sends all bridges' frames to the firewall.
   *
   * @throws NetworkFailure if the module cannot be loaded
   */
  static void loadBridgeFilter() {
    if (!Files.exists(Path.of("/proc/sys/net/bridge"))
        && (Programs.find("modprobe").isEmpty()
            || !Programs.run("modprobe br_netfilter").succeeded())) {
      throw new NetworkFailure(
          "overlay networks need the kernel's bridge filter: modprobe br_netfilter");
    }
  }

  /** Tests a kernel feature and returns the error. Empty on success, or if the test cannot run. */
  private static Optional<String> trialError(KernelTrial trial) {
    if (!hasCapability(SYS_ADMIN) || Programs.find("unshare").isEmpty()) {
      return Optional.empty();
    }
    Programs.ExitResult result = Programs.run(trial.command(Programs::path), trial.input());
    return result
        .err()
        .lines()
        .findFirst()
        .filter(line -> !result.succeeded() && !line.startsWith("unshare:"));
  }

  private static boolean hasCapability(int bit) {
    String label = "CapEff:";
    return HostFiles.read(Path.of("/proc/self/status"))
        .lines()
        .filter(line -> line.startsWith(label))
        .anyMatch(line ->
            (Long.parseUnsignedLong(line.substring(label.length()).strip(), 16) >> bit & 1) == 1);
  }
}
