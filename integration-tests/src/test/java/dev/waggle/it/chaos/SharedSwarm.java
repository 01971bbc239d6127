package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Gives tests one swarm of three managers and two workers, whose tasks are processes, for all
 * classes of the run. Each test must leave it healthy. One that fails may not have, so all later
 * ones fail at once, and not after minutes each.
 */
final class SharedSwarm implements ParameterResolver, TestWatcher {
  private static final int MANAGERS = 3;
  private static final int WORKERS = 2;
  private static final String FAILED = "first failed test";

  private record Started(FaultSwarm swarm) implements AutoCloseable {
    static Started now() {
      try {
        Hosts.assumePossible();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      // Test JVMs run at once, and each has a swarm.
      int jvm = Integer.getInteger("waggle.test.jvm", 0) % 8;
      return new Started(
          FaultSwarm.ofProcesses("flt" + jvm + "p", "10.57.1" + jvm, MANAGERS, WORKERS));
    }

    @Override
    public void close() {
      swarm.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
    return parameter.getParameter().getType() == FaultSwarm.class;
  }

  @Override
  public FaultSwarm resolveParameter(ParameterContext parameter, ExtensionContext test) {
    Store store = store(test);
    assertThat(store.get(FAILED)).as("an earlier test that failed on this swarm").isNull();
    return store.getOrComputeIfAbsent(Started.class, _ -> Started.now(), Started.class).swarm();
  }

  @Override
  public void testFailed(ExtensionContext test, Throwable cause) {
    store(test).getOrComputeIfAbsent(FAILED, _ -> test.getUniqueId());
  }

  private static Store store(ExtensionContext test) {
    return test.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedSwarm.class));
  }
}
