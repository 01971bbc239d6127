package dev.waggle.cli.doctor;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.cli.doctor.Probes.PortReply;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.net.Ipv6;
import java.util.List;

/**
 * Turns the probe results for a remote port into findings, with the command that opens the port.
 *
 * @param name the other node's name
 * @param firewall this machine's firewall tool, which the other machine probably uses too
 * @param source this machine's address as the other machine sees it
 */
record PortFindings(String name, Endpoint at, Firewall firewall, String source) {
  enum Firewall {
    FIREWALLD,
    UFW,
    IPTABLES;

    static Firewall of(Machine machine) {
      if (machine.program("firewall-cmd").isPresent()) {
        return FIREWALLD;
      }
      return machine.program("ufw").isPresent() ? UFW : IPTABLES;
    }
  }

  /** Whether the other machine listens on the UDP port. A listener ignores probes. */
  enum Listens {
    YES,
    NO,
    PERHAPS
  }

  /** Reports on a TCP port on which a manager must listen. */
  Finding listener(String purpose, PortReply reply) {
    String port = at + "/tcp (" + purpose + ")";
    if (reply == PortReply.ACCEPTED) {
      return Finding.ok(name, port + " is open");
    }
    if (reply == PortReply.REFUSED) {
      return Finding.fail(
          name,
          port + " refuses: its node is stopped, locked or no manager, or a firewall rejects it",
          onOtherNode("waggle doctor"),
          allowRule("tcp", Integer.toString(at.port())));
    }
    return unreachable(
        Level.FAIL, "tcp", port, reply, allowRule("tcp", Integer.toString(at.port())));
  }

  /** Reports on the port that managers probe to tell a stopped node from a dead machine. */
  Finding probe(PortReply reply) {
    return reply.isAnswer()
        ? Finding.ok(name, at.host() + " answers the managers' probes")
        : unreachable(
            Level.WARN,
            "tcp",
            at + "/tcp (probes; without them a restart of the node moves its tasks)",
            reply,
            onOtherNode(resetRule()));
  }

  /** Reports that a TCP connect through an overlay or the tunnel got a response. */
  Finding trafficPasses(String purpose) {
    return Finding.ok(name, at + "/udp (" + purpose + ") carries traffic");
  }

  /** Reports that a datagram through the overlay got a response, but a TCP connect did not. */
  Finding bridgeInputDropped(String purpose) {
    return Finding.fail(
        name,
        at
            + "/udp ("
            + purpose
            + ") is open, but that machine's firewall drops input from the interfaces wb-*",
        onOtherNode("waggle doctor"));
  }

  /** Reports that no probe got a response, although both machines have the network. */
  Finding trafficLost(String purpose) {
    return Finding.fail(
            name,
            at
                + "/udp ("
                + purpose
                + ") carries nothing: the machine is off, or a firewall on either side blocks it",
            allowRule("udp", Integer.toString(at.port())),
            rule("udp", at.host(), Integer.toString(at.port())) + "   # here")
        .unansweredAt(at.port() + "/udp", false);
  }

  /**
   * Reports on a datagram sent directly to the UDP port, when no network exists to test it with.
   *
   * @param ifBlocked the severity of a blocked port
   */
  Finding datagram(String purpose, PortReply reply, Listens listens, Level ifBlocked) {
    String port = at + "/udp (" + purpose + ")";
    String remedy = allowRule("udp", Integer.toString(at.port()));
    if (reply == PortReply.REFUSED && listens == Listens.YES) {
      return new Finding(ifBlocked, name, port + " is rejected by a firewall", List.of(remedy));
    }
    if (reply.isAnswer()) {
      return Finding.ok(name, port + " is not dropped; traffic can be tried once both have a task");
    }
    if (reply == PortReply.NOT_SENT) {
      return Finding.unknown(
          name, port + ": this machine does not send the probe", "sudo waggle doctor");
    }
    if (reply == PortReply.SILENCE && listens != Listens.NO) {
      return Finding.unknown(
              name,
              port
                  + " is silent: it is in use or blocked. Run this again when both have a task on such a network",
              remedy)
          .unansweredAt(at.port() + "/udp", false);
    }
    return unreachable(ifBlocked, "udp", port, reply, remedy);
  }

  private Finding unreachable(
      Level level, String protocol, String port, PortReply reply, String remedy) {
    String host = ShellWord.argument(at.host());
    return switch (reply) {
      case NO_SUCH_HOST ->
          new Finding(level, name, port + ": unknown host", List.of("getent hosts " + host));
      case NOT_SENT ->
          new Finding(
              level,
              name,
              port + ": this machine has no route to it",
              List.of("ip route get " + host));
      default ->
          new Finding(
                  level,
                  name,
                  port + " is not reachable: the machine is off, or a firewall blocks it",
                  List.of(remedy))
              .unansweredAt(at.port() + "/" + protocol, reply == PortReply.UNREACHABLE);
    };
  }

  private String allowRule(String protocol, String ports) {
    return onOtherNode(rule(protocol, source, ports));
  }

  private String rule(String protocol, String from, String ports) {
    String sender = ShellWord.argument(from);
    boolean ipv6 = Ipv6.isIpv6(sender);
    return switch (firewall) {
      case UFW -> "ufw allow proto %s from %s to any port %s".formatted(protocol, sender, ports);
      case FIREWALLD -> firewallCmd(acceptOption(protocol, sender, ports.replace(':', '-')));
      case IPTABLES ->
          "%s -I INPUT -p %s -s %s --dport %s -j ACCEPT"
              .formatted(ipv6 ? "ip6tables" : "iptables", protocol, sender, ports);
    };
  }

  /** Returns a rule that rejects probes with a TCP reset, which proves the machine alive. */
  private String resetRule() {
    boolean ipv6 = Ipv6.isIpv6(source);
    return switch (firewall) {
      case UFW -> "ufw reject proto tcp from %s to any port 32768:60999".formatted(source);
      case FIREWALLD ->
          firewallCmd(
              ("--add-rich-rule='rule priority=32767 family=%s source address=%s"
                      + " protocol value=tcp reject type=tcp-reset'")
                  .formatted(ipv6 ? "ipv6" : "ipv4", source));
      case IPTABLES ->
          "%s -I INPUT -p tcp --syn -s %s --dport 32768:60999 -j REJECT --reject-with tcp-reset"
              .formatted(ipv6 ? "ip6tables" : "iptables", source);
    };
  }

  private String onOtherNode(String command) {
    return command + "   # on " + name;
  }

  static String firewallCmd(String option) {
    return "firewall-cmd --permanent " + option + " && firewall-cmd --reload";
  }

  static String acceptOption(String protocol, String from, String ports) {
    return "--add-rich-rule='rule family=%s source address=%s port port=%s protocol=%s accept'"
        .formatted(Ipv6.isIpv6(from) ? "ipv6" : "ipv4", from, ports, protocol);
  }
}
