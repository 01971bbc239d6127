package dev.waggle.agent.adapter.engine.docker.translate;

import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.policy.Label;
import dev.waggle.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The {@code /etc/hosts} of a task: what the engine would write, without the line for ingress. */
public final class HostsFile {
  private static final String FIXED =
      """
      127.0.0.1\tlocalhost
      ::1\tlocalhost ip6-localhost ip6-loopback
      fe00::0\tip6-localnet
      ff00::0\tip6-mcastprefix
      ff02::1\tip6-allnodes
      ff02::2\tip6-allrouters
      """;

  private HostsFile() {}

  /**
   * @param extra the spec's hosts, each {@code IP NAME}; further names are dropped, as by Docker
   * @param hostGateways what {@code host-gateway} stands for; asked only if it is used
   */
  public static String of(
      String hostname,
      List<String> addresses,
      List<String> extra,
      Supplier<List<String>> hostGateways) {
    StringBuilder text = new StringBuilder(FIXED);
    for (String line : extra) {
      String[] words = line.trim().split("\\s+");
      if (words.length > 1) {
        for (String ip : words[0].equals("host-gateway") ? hostGateways.get() : List.of(words[0])) {
          text.append(ip).append('\t').append(words[1]).append('\n');
        }
      }
    }
    int dot = hostname.indexOf('.');
    String names = dot > 0 ? hostname + " " + hostname.substring(0, dot) : hostname;
    addresses.forEach(ip -> text.append(ip).append('\t').append(names).append('\n'));
    return text.toString();
  }

  /**
   * Returns the spec's hosts, and the task's addresses for its {@link Label#OWN_NAMES}. Only
   * aliases count, so a one-off job with a copy of the label still reaches the service.
   */
  public static List<String> extraLines(AssignedTask task) {
    List<String> lines = new ArrayList<>(task.spec().containerOrEmpty().hosts().orElse(List.of()));
    Set<String> names =
        new HashSet<>(
            List.of(task.serviceLabels().getOrDefault(Label.OWN_NAMES.key(), "").split("[,\\s]+")));
    names.remove("");
    lines.forEach(line -> List.of(line.split("\\s+")).forEach(names::remove));
    for (NetworkAttachment attachment : task.task().attachmentsOrEmpty()) {
      for (String alias : attachment.aliases().orElse(List.of())) {
        if (names.contains(alias)) {
          addresses(attachment).forEach(ip -> lines.add(ip + " " + alias));
        }
      }
    }
    return lines;
  }

  public static Stream<String> addresses(NetworkAttachment attachment) {
    Optional<Ipv6Pool> ipv6 = OverlayPools.of(attachment.network().ipamOptions()).ipv6();
    return attachment.addresses().stream()
        .map(Ipv4::withoutLength)
        .flatMap(ip -> Stream.concat(Stream.of(ip), ipv6.map(pool -> pool.address(ip)).stream()));
  }
}
