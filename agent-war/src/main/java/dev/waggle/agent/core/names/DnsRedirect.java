package dev.waggle.agent.core.names;

import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.model.id.NetworkId;

/**
 * Rules in a running container's own network namespace that put the swarm's resolver before the
 * engine's. The swarm's resolver forwards unknown names to the engine's.
 *
 * @param pid of the container's first process
 * @param ip its address on that network
 */
public record DnsRedirect(long pid, NetworkId network, String ip, String gateway) {
  /** An nft script that removes the rules, if they exist. */
  public static final String REMOVAL = "add table ip waggle_dns\ndelete table ip waggle_dns\n";

  /** Returns the address of the engine's resolver in dnsmasq's {@code IP#PORT} syntax. */
  String engine() {
    return ip + "#" + NameRules.ENGINE_PORT;
  }

  /** Returns the nft script, given the ports of the engine's resolver in that namespace. */
  public String rules(int udp, int tcp) {
    return REMOVAL
        + """
        table ip waggle_dns {
          chain first {
            type filter hook prerouting priority -300;
            iifname != "lo" ip daddr 127.0.0.0/8 drop
            iifname != "lo" ip saddr 127.0.0.0/8 drop
          }
          chain out {
            type nat hook output priority -110;
            ip daddr 127.0.0.11 meta l4proto { udp, tcp } th dport 53 ip dscp set %5$d dnat to %1$s
          }
          chain post {
            type nat hook postrouting priority 90;
            ip saddr 127.0.0.0/8 ip daddr %1$s masquerade
          }
          chain pre {
            type nat hook prerouting priority -110;
            ip saddr %1$s udp dport %2$d dnat to 127.0.0.11:%3$d
            ip saddr %1$s tcp dport %2$d dnat to 127.0.0.11:%4$d
          }
        }
        """
            .formatted(gateway, NameRules.ENGINE_PORT, udp, tcp, NameRules.DNS_REDIRECT_DSCP);
  }
}
