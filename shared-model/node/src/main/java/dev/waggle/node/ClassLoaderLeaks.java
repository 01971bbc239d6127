package dev.waggle.node;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Prevents class loader leaks when the node is undeployed from a shared server. */
public final class ClassLoaderLeaks {
  private static final Logger LOG = System.getLogger(ClassLoaderLeaks.class.getName());
  private static final String NETTY_JFR = "io.netty.jfr.enabled";

  private ClassLoaderLeaks() {}

  /** Runs the work on a new thread and waits, so no thread locals stay on server threads. */
  public static <T> T onOwnThread(Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, Threads.perTask("waggle-deployment")).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Starts the timer of {@link CompletableFuture}. That thread never ends, and keeps the context
   * class loader of whoever first needs it.
   */
  public static void startJdkThreads() {
    Thread self = Thread.currentThread();
    ClassLoader original = self.getContextClassLoader();
    self.setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      var _ = new CompletableFuture<>().orTimeout(0, TimeUnit.SECONDS);
    } finally {
      self.setContextClassLoader(original);
    }
  }

  /**
   * Call before the first use of Netty, which would give the flight recorder a listener that nobody
   * can remove. The property is set only while Netty reads it, because the server shares it.
   */
  public static void loadNettyWithoutJfr() {
    // Both WARs have this class, and may call it at once.
    synchronized (System.getProperties()) {
      boolean isUnset = System.getProperties().putIfAbsent(NETTY_JFR, "false") == null;
      try {
        Class.forName("io.netty.util.internal.PlatformDependent");
      } catch (ClassNotFoundException e) {
        LOG.log(Level.DEBUG, "Netty may keep the classes of this deployment", e);
      } finally {
        if (isUnset) {
          System.clearProperty(NETTY_JFR);
        }
      }
    }
  }

  /** Removes the JDK's references to this application, after it has stopped. */
  public static void sweep() {
    deregisterDrivers();
    HttpCalls.shutDownAll();
  }

  /** H2 and PostgreSQL's driver register themselves with the JDK when they are loaded. */
  private static void deregisterDrivers() {
    // List twice: the first listing loads our driver if the server has one of the same name.
    DriverManager.getDrivers();
    for (Driver driver : DriverManager.drivers().toList()) {
      if (ClassLoaderLeaks.class.getClassLoader().equals(driver.getClass().getClassLoader())) {
        try {
          DriverManager.deregisterDriver(driver);
        } catch (SQLException e) {
          LOG.log(Level.DEBUG, "cannot deregister " + driver, e);
        }
      }
    }
  }
}
