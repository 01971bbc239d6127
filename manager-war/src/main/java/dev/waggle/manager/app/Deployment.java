package dev.waggle.manager.app;

import dev.waggle.manager.adapter.gate.GateFilter;
import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import dev.waggle.node.ClassLoaderLeaks;
import dev.waggle.node.Hosting;
import dev.waggle.node.ServerStart;
import jakarta.servlet.Registration;
import jakarta.servlet.ServletContext;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import org.eclipse.microprofile.config.Config;

/** Starts and stops the node with its application, on its own server or a shared one. */
final class Deployment implements AutoCloseable {
  private final ManagerNode node;
  private final ServerStart pendingOpen;

  private Deployment(ManagerNode node, BooleanSupplier ready, ServletContext servlets) {
    this.node = node;
    servlets.setAttribute(GateFilter.SECRET, node.secret());
    this.pendingOpen = ServerStart.when(ready, this::open);
  }

  /**
   * Locks the data directory at once, and opens the node when the server is ready.
   *
   * @throws RuntimeException with a one-line message for the operator
   */
  static Deployment start(Config settings, ServletContext servlets) {
    requireGateFilter(servlets);
    if (!Hosting.shared()) {
      return new Deployment(ManagerNode.start(settings, new ServerPort()), () -> true, servlets);
    }
    SharedServer server = SharedServer.from(settings, servlets.getContextPath());
    Hosting.heap(
        SharedServer.heap(
            ManagerConfig.text(settings, "waggle.heap"), Runtime.getRuntime().maxMemory()));
    ClassLoaderLeaks.startJdkThreads();
    ClassLoaderLeaks.loadNettyWithoutJfr();
    return new Deployment(startOnOwnThread(settings, server), server::isListening, servlets);
  }

  /**
   * Payara skips all servlets and filters if a garbage collection takes its temporary class loader.
   * No agent could connect then, and the server's own port would be open to each local user.
   */
  static void requireGateFilter(ServletContext servlets) {
    Collection<? extends Registration> filters;
    try {
      filters = servlets.getFilterRegistrations().values();
    } catch (UnsupportedOperationException _) {
      return; // a server may hide them from the listener that starts CDI
    }
    if (filters.stream().noneMatch(one -> GateFilter.class.getName().equals(one.getClassName()))) {
      throw new IllegalStateException(
          "the server has deployed the manager without its servlets: start it again");
    }
  }

  private static ManagerNode startOnOwnThread(Config settings, LocalServer server) {
    return ClassLoaderLeaks.onOwnThread(() -> ManagerNode.start(settings, server));
  }

  private void open() {
    StartUp.orExit(() -> {
      node.open();
      return node;
    });
    Hosting.managerStarted();
  }

  ManagerNode node() {
    return node;
  }

  @Override
  public void close() {
    pendingOpen.close();
    if (Hosting.shared()) {
      ClassLoaderLeaks.onOwnThread(() -> {
        node.close();
        ClassLoaderLeaks.sweep();
        return node;
      });
    } else {
      node.close();
    }
  }
}
