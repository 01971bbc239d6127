package dev.waggle.cli.doctor;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.meta.Words;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the overlays whose containers would talk in clear text over a public address. */
final class PlainOverlays {
  private static final List<Subnet> PRIVATE =
      Stream.of(
              "10.0.0.0/8",
              "100.64.0.0/10",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "172.16.0.0/12",
              "192.168.0.0/16")
          .map(Subnet::of)
          .toList();

  private PlainOverlays() {}

  static List<Finding> check(NetworkTable table) {
    List<String> machines = table.nodes().stream().map(NodeRow::address).distinct().toList();
    Optional<String> exposed = machines.stream().filter(PlainOverlays::isPublic).findFirst();
    if (machines.size() < 2 || exposed.isEmpty()) {
      return List.of();
    }
    Set<NetworkId> used =
        table.members().stream()
            .flatMap(member -> member.addresses().stream())
            .map(MemberRow.Address::network)
            .collect(Collectors.toSet());
    // What ingress carries is published anyway.
    return table.networks().stream()
        .filter(row -> !row.encrypted() && !row.ingress() && used.contains(row.id()))
        .filter(row -> !labels(row).containsKey(OverlayLabels.ENCRYPT))
        .collect(Collectors.partitioningBy(row -> labels(row).containsKey(Labels.STACK)))
        .values()
        .stream()
        .filter(rows -> !rows.isEmpty())
        .map(rows ->
            finding(
                rows.stream().sorted(Comparator.comparing(NetworkRow::name)).toList(),
                exposed.get()))
        .toList();
  }

  private static Finding finding(List<NetworkRow> rows, String address) {
    List<String> names = rows.stream().map(NetworkRow::name).toList();
    String stack = labels(rows.getFirst()).get(Labels.STACK);
    String old = ShellWord.argument(names.getFirst());
    String next = ShellWord.argument(names.getFirst() + "2");
    List<String> remedy = new ArrayList<>();
    if (stack != null) {
      String unscoped = StackName.shortName(stack, names.getFirst());
      // A network with a name of its own does not show its key in the file.
      String key = unscoped.equals(names.getFirst()) ? "KEY" : unscoped;
      remedy.add("waggle settings encrypt=on   # all on a manager");
      remedy.add(
          "# In the stack's file, set another name:   networks: {%s: {name: %s}}"
              .formatted(ShellWord.argument(key), next));
      remedy.add(
          "waggle stack deploy %s   # restarts the tasks, and keeps their volumes"
              .formatted(ShellWord.argument(stack)));
    } else {
      remedy.add(
          "docker network create -d overlay --opt encrypted %s   # all on a manager"
              .formatted(next));
      remedy.add(
          "docker service update --network-rm %s --network-add %s SERVICE   # or in its stack's file"
              .formatted(old, next));
    }
    remedy.add(
        "# Plan an outage: until all its tasks have moved, old and new ones cannot reach each other.");
    remedy.add("docker network rm " + old);
    return new Finding(
        Finding.Level.WARN,
        "networks",
        "not encrypted, though %s is a public address: %s. A network cannot be changed, so replace each"
            .formatted(address, Words.names(names)),
        remedy);
  }

  private static Map<String, String> labels(NetworkRow row) {
    return row.description().map(NetworkRow.Description::labels).orElse(Map.of());
  }

  /** All public IPv6 addresses are in 2000::/3. */
  private static boolean isPublic(String address) {
    return Ipv4.parse(address).stream()
            .anyMatch(ip -> PRIVATE.stream().noneMatch(range -> range.contains(ip)))
        || Ipv6.parse(address).filter(ip -> ip.shiftRight(125).intValue() == 1).isPresent();
  }
}
