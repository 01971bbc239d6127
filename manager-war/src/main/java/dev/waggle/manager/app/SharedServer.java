package dev.waggle.manager.app;

import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import dev.waggle.manager.adapter.host.OwnListeners;
import dev.waggle.manager.adapter.host.OwnListeners.Listener;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/**
 * The server that {@code waggle.ear} is deployed on. Only a port of this process is accepted,
 * because the gate (the proxy in front of the API) sends its secret there. Thread-safe.
 */
final class SharedServer implements LocalServer {
  private static final Logger LOG = System.getLogger(SharedServer.class.getName());

  /** The defaults of Payara and WildFly, and of Liberty. */
  private static final List<Integer> USUAL_PORTS = List.of(8080, 9080);

  /** A server may open its port only when all its applications have started. */
  private static final Duration WARN_AFTER = Duration.ofSeconds(20);

  private static final Pattern SIZE = Pattern.compile("(\\d{1,12})([kmg]?)");
  private static final long MIN_HEAP = 128L << 20;

  private final String root;
  private final List<Integer> ports;
  private final long sinceNanos = System.nanoTime();
  private volatile Optional<Listener> listener = Optional.empty();
  private volatile boolean warned;

  SharedServer(String root, Optional<Integer> port) {
    this.root = root;
    this.ports = port.map(List::of).orElse(USUAL_PORTS);
  }

  /**
   * @throws IllegalArgumentException with one line that names the setting that is wrong
   */
  static SharedServer from(Config config, String root) {
    return new SharedServer(
        root,
        ManagerConfig.text(config, "waggle.http.port")
            .map(port -> ManagerConfig.number("waggle.http.port", port)));
  }

  /**
   * Returns the node's share of the heap: {@code waggle.heap}, by default half, at most all.
   *
   * @throws IllegalArgumentException if the setting is not a size, or too small
   */
  static long heap(Optional<String> setting, long maxHeap) {
    if (setting.isEmpty()) {
      return maxHeap / 2;
    }
    Matcher size = SIZE.matcher(setting.get().strip().toLowerCase(Locale.ROOT));
    double bytes =
        size.matches()
            ? Long.parseLong(size.group(1)) * Math.pow(1024, " kmg".indexOf(size.group(2)))
            : 0;
    if (bytes < MIN_HEAP) {
      throw new IllegalArgumentException(
          "waggle.heap must be a size of at least 128m, such as 512m or 2g, not " + setting.get());
    }
    return Math.min((long) bytes, maxHeap);
  }

  /** Returns whether the server's port is open. After a long wait, logs once what to set. */
  boolean isListening() {
    List<Listener> listeners = OwnListeners.list();
    listener =
        ports.stream()
            .flatMap(port -> listeners.stream().filter(at -> at.address().getPort() == port))
            .findFirst();
    if (listener.isEmpty() && !warned && System.nanoTime() - sinceNanos > WARN_AFTER.toNanos()) {
      warned = true;
      LOG.log(
          Level.WARNING,
          "the node waits for the server's HTTP port "
              + ports
              + ", but the server listens on "
              + listeners.stream().map(at -> at.address().getPort()).distinct().sorted().toList()
              + ": set waggle.http.port to its port for plain HTTP, and deploy again");
    }
    return listener.isPresent();
  }

  /** If the server has reopened the port, this call returns false and the next one true. */
  @Override
  public boolean holdsPort() {
    if (listener.filter(Listener::isOpen).isPresent()) {
      return true;
    }
    OwnListeners.list().stream()
        .filter(reopened -> reopened.address().getPort() == port())
        .findFirst()
        .ifPresent(reopened -> listener = Optional.of(reopened));
    return false;
  }

  private InetSocketAddress address() {
    return listener
        .map(Listener::address)
        .orElseThrow(() -> new IllegalStateException("the server does not listen yet"));
  }

  @Override
  public int port() {
    return address().getPort();
  }

  @Override
  public String host() {
    InetAddress bound = address().getAddress();
    if (bound.isAnyLocalAddress()) {
      return LocalServer.super.host();
    }
    return bound instanceof Inet6Address
        ? "[" + bound.getHostAddress() + "]"
        : bound.getHostAddress();
  }

  @Override
  public String root() {
    return root;
  }
}
