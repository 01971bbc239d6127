package dev.waggle.node.host;

import dev.waggle.node.ResourceText;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A command that tests a kernel feature for overlay networks, because module lists do not show what
 * is built in or forbidden. The agent and {@code waggle doctor} run the same trials.
 *
 * @param subject what the agent's message calls it
 * @param module what to load if the command fails
 * @param words the command, separated by blanks
 */
public record KernelTrial(String subject, String module, String words, String input) {
  /** The rules of a small swarm. The agent's {@code SampleRulesTest} keeps the file up to date. */
  public static final KernelTrial RULES =
      new KernelTrial(
          "nftables modules",
          "nf_tables",
          "nft -f -",
          ResourceText.read(KernelTrial.class, "trial.nft"));

  /** A host that fails one of these has no overlay networks. */
  public static final List<KernelTrial> REQUIRED =
      List.of(
          device("bridges", "bridge", ""),
          device("veth devices", "veth", ""),
          device("VXLAN", "vxlan", " id 1 dstport 4789"),
          RULES);

  public static final KernelTrial WIREGUARD = device("WireGuard", "wireguard", "");

  /** Tests only that a network namespace can be created, which all other trials need. */
  public static final KernelTrial NAMESPACE = new KernelTrial("namespaces", "", "ip link", "");

  /**
   * Returns the command that runs the trial in a temporary network namespace.
   *
   * @param path where a program is installed
   */
  public List<String> command(UnaryOperator<String> path) {
    List<String> all = List.of(words.split(" "));
    return Stream.concat(
            Stream.of("unshare", "--net", path.apply(all.getFirst())), all.stream().skip(1))
        .toList();
  }

  private static KernelTrial device(String subject, String type, String options) {
    return new KernelTrial(subject, type, "ip link add trial type " + type + options, "");
  }
}
