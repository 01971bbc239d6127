package dev.waggle.node.dns;

import java.nio.file.Path;
import java.util.List;

/**
 * The DNS settings that a container gets where it has none of its own.
 *
 * @param engine the engine's settings, which take precedence
 * @param behindStub the servers that systemd-resolved forwards to, if the host uses it
 */
public record HostDns(ResolvConf engine, ResolvConf host, List<String> behindStub) {
  /** The relay address at which containers reach the host's first nameserver. */
  public static final String FIRST_RELAY = "169.254.187.10";

  /** The relay address for the host's other nameservers. */
  public static final String SECOND_RELAY = "169.254.187.11";

  public static HostDns read(ResolvConf engine) {
    ResolvConf host = ResolvConf.ofHost();
    return new HostDns(
        engine,
        host,
        host.servers().equals(List.of("127.0.0.53"))
            ? ResolvConf.parse(ResolvConf.read(Path.of("/run/systemd/resolve/resolv.conf")))
                .servers()
            : List.of());
  }
}
