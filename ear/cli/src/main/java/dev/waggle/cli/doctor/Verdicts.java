package dev.waggle.cli.doctor;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.cli.doctor.Probes.Echo;
import dev.waggle.model.net.Ipv6;
import java.util.List;

/**
 * The meaning of what a port of another machine answers, and the line that opens the port.
 *
 * @param name of the other node
 * @param firewall the program that this machine has, and so probably the other
 * @param source this machine's address as the other one sees it
 */
record Verdicts(String name, Endpoint at, Firewall firewall, String source) {
  /** A program that opens ports. */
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

  /** Whether the other machine has something on a UDP port. If it has, it never answers. */
  enum Listens {
    YES,
    NO,
    PERHAPS
  }

  /** A port on which a manager must listen. */
  Finding listener(String purpose, Echo echo) {
    String port = at + "/tcp (" + purpose + ")";
    if (echo == Echo.ACCEPTED) {
      return Finding.ok(name, port + " is open");
    }
    if (echo == Echo.REFUSED) {
      return Finding.fail(
          name,
          port + " refuses: its node is stopped, locked or no manager, or a firewall rejects it",
          there("waggle doctor"),
          open("tcp", Integer.toString(at.port())));
    }
    return closed(Level.FAIL, "tcp", port, echo, open("tcp", Integer.toString(at.port())));
  }

  /** The port by which managers tell a stopped node from a dead machine. */
  Finding probe(Echo echo) {
    return echo.isAnswer()
        ? Finding.ok(name, at.host() + " answers the managers' probes")
        : closed(
            Level.WARN,
            "tcp",
            at + "/tcp (probes; without them a restart of the node moves its tasks)",
            echo,
            there(reset()));
  }

  /** A connect through an overlay or the tunnel has crossed the UDP port both ways. */
  Finding carries(String purpose) {
    return Finding.ok(name, at + "/udp (" + purpose + ") carries traffic");
  }

  /** Only a datagram has. */
  Finding blockedBehind(String purpose) {
    return Finding.fail(
        name,
        at
            + "/udp ("
            + purpose
            + ") is open, but that machine's firewall drops input from the interfaces wb-*",
        there("waggle doctor"));
  }

  /** Nothing has, although both machines have the network. */
  Finding carriesNothing(String purpose) {
    return Finding.fail(
            name,
            at
                + "/udp ("
                + purpose
                + ") carries nothing: the machine is off, or a firewall on either side blocks it",
            open("udp", Integer.toString(at.port())),
            rule("udp", at.host(), Integer.toString(at.port())) + "   # here")
        .unansweredAt(at.port() + "/udp", false);
  }

  /**
   * A bare datagram, where no traffic can be sent through the port.
   *
   * @param ifBlocked how bad a blocked port is
   */
  Finding datagram(String purpose, Echo echo, Listens listens, Level ifBlocked) {
    String port = at + "/udp (" + purpose + ")";
    String open = open("udp", Integer.toString(at.port()));
    if (echo == Echo.REFUSED && listens == Listens.YES) {
      return new Finding(ifBlocked, name, port + " is rejected by a firewall", List.of(open));
    }
    if (echo.isAnswer()) {
      return Finding.ok(name, port + " is not dropped; traffic can be tried once both have a task");
    }
    if (echo == Echo.NOT_SENT) {
      return Finding.unknown(
          name, port + ": this machine does not send the probe", "sudo waggle doctor");
    }
    if (echo == Echo.SILENCE && listens != Listens.NO) {
      return Finding.unknown(
              name,
              port
                  + " is silent: it is in use or blocked. Run this again when both have a task on such a network",
              open)
          .unansweredAt(at.port() + "/udp", false);
    }
    return closed(ifBlocked, "udp", port, echo, open);
  }

  private Finding closed(Level level, String protocol, String port, Echo echo, String open) {
    String host = Finding.quoted(at.host());
    return switch (echo) {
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
                  List.of(open))
              .unansweredAt(at.port() + "/" + protocol, echo == Echo.UNREACHABLE);
    };
  }

  private String open(String protocol, String ports) {
    return there(rule(protocol, source, ports));
  }

  private String rule(String protocol, String from, String ports) {
    String sender = Finding.quoted(from);
    boolean six = Ipv6.is(sender);
    return switch (firewall) {
      case UFW -> "ufw allow proto %s from %s to any port %s".formatted(protocol, sender, ports);
      case FIREWALLD ->
          ("firewall-cmd --permanent --add-rich-rule='rule family=%s source address=%s port port=%s"
                  + " protocol=%s accept' && firewall-cmd --reload")
              .formatted(six ? "ipv6" : "ipv4", sender, ports.replace(':', '-'), protocol);
      case IPTABLES ->
          "%s -I INPUT -p %s -s %s --dport %s -j ACCEPT"
              .formatted(six ? "ip6tables" : "iptables", protocol, sender, ports);
    };
  }

  /** A reset is answer enough, so no port needs to be opened. */
  private String reset() {
    boolean six = Ipv6.is(source);
    return switch (firewall) {
      case UFW -> "ufw reject proto tcp from %s to any port 32768:60999".formatted(source);
      case FIREWALLD ->
          ("firewall-cmd --permanent --add-rich-rule='rule priority=32767 family=%s source address=%s"
                  + " protocol value=tcp reject type=tcp-reset' && firewall-cmd --reload")
              .formatted(six ? "ipv6" : "ipv4", source);
      case IPTABLES ->
          "%s -I INPUT -p tcp --syn -s %s --dport 32768:60999 -j REJECT --reject-with tcp-reset"
              .formatted(six ? "ip6tables" : "iptables", source);
    };
  }

  private String there(String command) {
    return command + "   # on " + name;
  }
}
