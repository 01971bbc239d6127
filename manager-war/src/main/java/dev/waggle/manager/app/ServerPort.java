package dev.waggle.manager.app;

import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The loopback port of the node's own server: {@code waggle.http.port}, or else Payara Micro's HTTP
 * port. Uses reflection, so that the application does not depend on Payara.
 */
final class ServerPort implements LocalServer {
  private volatile Optional<Integer> cached = Optional.empty();

  @Override
  public int port() {
    Optional<Integer> port = cached;
    if (port.isEmpty()) {
      port = Optional.of(find());
      cached = port;
    }
    return port.get();
  }

  private static Integer find() {
    return ConfigProvider.getConfig()
        .getOptionalValue("waggle.http.port", Integer.class)
        .orElseGet(ServerPort::ofPayaraMicro);
  }

  private static Integer ofPayaraMicro() {
    try {
      Class<?> micro =
          Class.forName("fish.payara.micro.PayaraMicro", true, ClassLoader.getSystemClassLoader());
      Object instance = micro.getMethod("getInstance").invoke(null);
      Object runtime = invoke(instance, "getRuntime");
      Object descriptor = invoke(runtime, "getLocalDescriptor");
      return (Integer) ((List<?>) invoke(descriptor, "getHttpPorts")).getFirst();
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IllegalStateException(
          "the server's HTTP port is not known: set waggle.http.port", e);
    }
  }

  private static Object invoke(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }
}
