package dev.waggle.node;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.runtime.ObjectMethods;
import java.nio.channels.AsynchronousSocketChannel;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Prevents class loader leaks when the node is undeployed from a shared server. */
public final class ClassLoaderLeaks {
  private static final Logger LOG = System.getLogger(ClassLoaderLeaks.class.getName());
  private static final long POOL_SECONDS = 10;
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
   * Starts the threads that the JDK creates on first use and never ends: the timer of {@link
   * CompletableFuture} and the poller of asynchronous sockets. A thread keeps the class loaders of
   * the stack that creates it, so no method of ours may be on that stack.
   */
  public static void startJdkThreads() {
    MethodHandles.Lookup jdk = MethodHandles.publicLookup();
    try {
      MethodHandle timeout =
          jdk.findVirtual(
              CompletableFuture.class,
              "orTimeout",
              MethodType.methodType(CompletableFuture.class, long.class, TimeUnit.class));
      callFromJdk(
          MethodHandles.insertArguments(
              timeout, 0, new CompletableFuture<>(), 0L, TimeUnit.SECONDS));
      MethodHandle open =
          jdk.findStatic(
              AsynchronousSocketChannel.class,
              "open",
              MethodType.methodType(AsynchronousSocketChannel.class));
      ((AsynchronousSocketChannel) callFromJdk(open)).close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      LOG.log(Level.DEBUG, "the JDK's threads may keep the classes of this deployment", e);
    }
  }

  private static Object callFromJdk(MethodHandle method)
      throws InterruptedException, ExecutionException, TimeoutException {
    Thread self = Thread.currentThread();
    ClassLoader original = self.getContextClassLoader();
    self.setContextClassLoader(ClassLoader.getSystemClassLoader()); // for the proxy class
    try {
      Callable<?> call = MethodHandleProxies.asInterfaceInstance(Callable.class, method);
      FutureTask<?> task = new FutureTask<>(call);
      ForkJoinPool.commonPool().execute(task);
      return task.get(POOL_SECONDS, TimeUnit.SECONDS);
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
    endHttpClients();
    evictRecords();
  }

  /**
   * Java 17 cannot close a client, and after a cancelled response its thread runs for ever. An
   * interrupt ends it. Other applications' clients are told apart by their class loader.
   */
  private static void endHttpClients() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().matches("HttpClient-\\d+-SelectorManager")
          && isOurs(thread.getContextClassLoader())) {
        thread.interrupt();
      }
    }
  }

  /** A server may give threads a loader that only delegates to the application's. */
  private static boolean isOurs(@Nullable ClassLoader loader) {
    try {
      return Class.forName(ClassLoaderLeaks.class.getName(), false, loader)
          == ClassLoaderLeaks.class;
    } catch (ClassNotFoundException | RuntimeException _) {
      return false;
    }
  }

  /**
   * Java 17 caches the types of the last record whose equals, hashCode or toString it generated,
   * which retains our class loader. Generating them for a JDK class overwrites the cache.
   */
  private static void evictRecords() {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      MethodHandle getter =
          lookup.findVirtual(String.class, "strip", MethodType.methodType(String.class));
      for (String method : List.of("equals", "hashCode", "toString")) {
        ObjectMethods.bootstrap(lookup, method, MethodHandle.class, String.class, "text", getter);
      }
    } catch (Throwable e) {
      LOG.log(Level.DEBUG, "the JDK may keep the classes of this deployment", e);
    }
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
