package dev.waggle.manager.adapter.node;

import dev.waggle.model.net.HostAndPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Converts between {@code host:port} strings and socket addresses. */
public final class Addressing {
  private Addressing() {}

  /**
   * @throws IllegalArgumentException when the text is not host and port
   */
  public static InetSocketAddress socketAddress(String text) {
    HostAndPort parsed = parsed(text);
    return new InetSocketAddress(parsed.host(), Integer.parseInt(parsed.port()));
  }

  public static String text(InetSocketAddress address) {
    return NetUtil.toSocketAddressString(address);
  }

  public static String host(String text) {
    return parsed(text).host();
  }

  public static int port(String text) {
    return Integer.parseInt(parsed(text).port());
  }

  public static String withPort(String text, int port) {
    return new HostAndPort(parsed(text).host(), Integer.toString(port)).toString();
  }

  public static String withHost(String text, String host) {
    return new HostAndPort(host, parsed(text).port()).toString();
  }

  public static boolean isLoopback(String host) {
    @Nullable InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address != null && address.isLoopbackAddress();
  }

  private static HostAndPort parsed(String text) {
    return HostAndPort.parse(text)
        .orElseThrow(() -> new IllegalArgumentException("expected HOST:PORT, got " + text));
  }
}
