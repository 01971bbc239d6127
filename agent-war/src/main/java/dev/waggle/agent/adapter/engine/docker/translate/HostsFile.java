package dev.waggle.agent.adapter.engine.docker.translate;

import java.util.List;
import java.util.function.Supplier;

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
}
