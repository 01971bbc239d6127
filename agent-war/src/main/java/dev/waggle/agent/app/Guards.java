package dev.waggle.agent.app;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The annotations {@link Retry}, {@link CircuitBreaker}, {@link Timeout} and {@link Bulkhead},
 * applied without the server. A shared server's Fault Tolerance is not used: WildFly has none by
 * default, and Payara's keeps the classes of an EAR's WARs after an undeploy. Retries have no
 * jitter. Thread-safe.
 */
final class Guards implements InvocationHandler {
  private final Object target;
  private final TimeLimit limit = new TimeLimit();
  private final Map<Method, Semaphore> bulkheads = new ConcurrentHashMap<>();
  private final Map<Method, Circuit> circuits = new ConcurrentHashMap<>();
  private final LongSupplier millis;

  private Guards(Object target, LongSupplier millis) {
    this.target = target;
    this.millis = millis;
  }

  /** Returns a proxy that applies the annotations on the target's methods. */
  static <T> T around(Class<T> type, T target) {
    return around(type, target, Guards::nowMillis);
  }

  static <T> T around(Class<T> type, T target, LongSupplier millis) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, new Guards(target, millis)));
  }

  static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  static boolean isAny(Throwable thrown, Class<?>[] types) {
    return Stream.of(types).anyMatch(type -> type.isInstance(thrown));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method called, Object @Nullable [] arguments)
      throws NoSuchMethodException {
    Method method = target.getClass().getMethod(called.getName(), called.getParameterTypes());
    Supplier<Optional<Object>> bounded = () -> withBulkhead(method, () -> call(called, arguments));
    Supplier<Optional<Object>> timed =
        () -> withTimeout(method.getAnnotation(Timeout.class), bounded);
    return withRetry(method.getAnnotation(Retry.class), () -> inCircuit(method, timed))
        .orElse(null);
  }

  private <T> T inCircuit(Method method, Supplier<T> call) {
    CircuitBreaker rule = method.getAnnotation(CircuitBreaker.class);
    return rule == null
        ? call.get()
        : circuits.computeIfAbsent(method, _ -> new Circuit(rule, millis)).call(call);
  }

  private static <T> T withRetry(@Nullable Retry retry, Supplier<T> call) {
    long began = System.nanoTime();
    for (int retries = 0; ; retries++) {
      try {
        return call.get();
      } catch (RuntimeException e) {
        if (retry == null
            || retries == retry.maxRetries()
            || isAny(e, retry.abortOn())
            || !isAny(e, retry.retryOn())
            || System.nanoTime() - began
                > Duration.of(retry.maxDuration(), retry.durationUnit()).toNanos()
            || !pause(Duration.of(retry.delay(), retry.delayUnit()))) {
          throw e;
        }
      }
    }
  }

  private static boolean pause(Duration delay) {
    try {
      Thread.sleep(delay);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private <T> T withTimeout(@Nullable Timeout timeout, Supplier<T> call) {
    return timeout == null
        ? call.get()
        : limit.within(Duration.of(timeout.value(), timeout.unit()), TimeoutException::new, call);
  }

  private <T> T withBulkhead(Method method, Supplier<T> call) {
    Bulkhead bulkhead = method.getAnnotation(Bulkhead.class);
    if (bulkhead == null) {
      return call.get();
    }
    Semaphore permits = bulkheads.computeIfAbsent(method, _ -> new Semaphore(bulkhead.value()));
    if (!permits.tryAcquire()) {
      throw new BulkheadException("too many calls of " + method.getName());
    }
    try {
      return call.get();
    } finally {
      permits.release();
    }
  }

  private Optional<Object> call(Method method, Object @Nullable [] arguments) {
    try {
      return Optional.ofNullable(method.invoke(target, arguments));
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
