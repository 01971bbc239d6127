package dev.waggle.up;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Holds each WAR's temporary class loader while the server starts. Payara holds a new one only
 * weakly. After a garbage collection at that moment, the deployment fails or lacks its servlets.
 *
 * <p>The server finds this class in {@code META-INF/hk2-locator/default}. It uses reflection,
 * because Payara Micro exports none of these interfaces.
 */
public final class TemporaryLoaders implements InvocationHandler {
  private static final Queue<Object> HELD = new ConcurrentLinkedQueue<>();

  private final Object loaderCreated;

  public TemporaryLoaders() throws ReflectiveOperationException {
    loaderCreated =
        Class.forName("org.glassfish.internal.deployment.Deployment")
            .getField("AFTER_DEPLOYMENT_CLASSLOADER_CREATION")
            .get(null);
    Class<?> events = Class.forName("org.glassfish.api.event.Events");
    Class<?> listener = Class.forName("org.glassfish.api.event.EventListener");
    Object proxy =
        Proxy.newProxyInstance(listener.getClassLoader(), new Class<?>[] {listener}, this);
    events.getMethod("register", listener).invoke(service(events), proxy);
  }

  /** Lets the loaders and their classes be collected. Call it when all WARs are deployed. */
  static void release() {
    HELD.clear();
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (method.getDeclaringClass() == Object.class) {
      return method.invoke(this, arguments);
    }
    if (loaderCreated.equals(get(arguments[0], "type"))) {
      hold(get(arguments[0], "hook"));
    }
    return null;
  }

  /** Nothing has used the loader yet, so one that is gone already can be created again. */
  private static void hold(Object deployment) throws ReflectiveOperationException {
    Class<?> hierarchy = Class.forName("org.glassfish.internal.api.ClassLoaderHierarchy");
    Class<?> handler = Class.forName("org.glassfish.api.deployment.archive.ArchiveHandler");
    Method create =
        deployment.getClass().getMethod("createDeploymentClassLoader", hierarchy, handler);
    Object loader;
    while ((loader = get(deployment, "getClassLoader")) == null) {
      create.invoke(deployment, service(hierarchy), get(deployment, "getArchiveHandler"));
    }
    HELD.add(loader);
  }

  private static Object service(Class<?> type) throws ReflectiveOperationException {
    return Class.forName("org.glassfish.internal.api.Globals")
        .getMethod("get", Class.class)
        .invoke(null, type);
  }

  private static Object get(Object target, String getter) throws ReflectiveOperationException {
    return target.getClass().getMethod(getter).invoke(target);
  }
}
