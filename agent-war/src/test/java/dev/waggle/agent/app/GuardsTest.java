package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.junit.jupiter.api.Test;

/**
 * The server's time limits and retries are annotations: without one all else still works, until
 * something hangs. A new call of a port has to be thought about here.
 */
class GuardsTest {
  /** What the class says of each call of its port. */
  private static <G extends Annotation> Map<String, Optional<G>> guards(
      Class<?> port, Class<?> guarded, Class<G> kind) throws NoSuchMethodException {
    Map<String, Optional<G>> guards = new TreeMap<>();
    for (Method call : port.getMethods()) {
      Method own = guarded.getMethod(call.getName(), call.getParameterTypes());
      if (own.getDeclaringClass() == guarded) { // what the port itself has calls another one
        guards.put(call.getName(), Optional.ofNullable(own.getAnnotation(kind)));
      }
    }
    return guards;
  }

  private static Stream<String> named(Map<String, ? extends Optional<?>> guards, boolean guarded) {
    return guards.entrySet().stream()
        .filter(entry -> entry.getValue().isPresent() == guarded)
        .map(Map.Entry::getKey);
  }

  /** An image or a volume may be large; stop and remove have the grace period as their limit. */
  @Test
  void the_engine_has_a_limit_for_all_that_cannot_take_hours() throws NoSuchMethodException {
    var limits = guards(Engine.class, GuardedEngine.class, Timeout.class);
    assertThat(named(limits, false))
        .containsExactly("accept", "create", "pull", "recall", "remove", "stop", "watch");
  }

  @Test
  void the_engine_is_asked_again_how_things_are_unless_it_refused() throws NoSuchMethodException {
    var retries = guards(Engine.class, GuardedEngine.class, Retry.class);
    assertThat(named(retries, true))
        .containsExactly("inspect", "runningOf", "tasksBeside", "tasksOf");
    assertThat(retries.values().stream().flatMap(Optional::stream))
        .allSatisfy(
            retry -> {
              assertThat(retry.retryOn()).containsExactly(EngineFailure.class);
              assertThat(retry.abortOn()).containsExactly(EngineFailure.Fatal.class);
            });
  }

  /** Assignments end with the session, a heartbeat has its own limit, standBy does not block. */
  @Test
  void a_manager_that_hangs_is_given_up() throws NoSuchMethodException {
    var limits = guards(ManagerClient.class, GuardedManagers.class, Timeout.class);
    assertThat(named(limits, false)).containsExactly("assignments", "heartbeat", "standBy");
  }

  /** One lost packet is no reason to look for another manager. */
  @Test
  void only_a_heartbeat_is_sent_again() throws NoSuchMethodException {
    var retries = guards(ManagerClient.class, GuardedManagers.class, Retry.class);
    assertThat(named(retries, true)).containsExactly("heartbeat");
    assertThat(retries.get("heartbeat").orElseThrow().retryOn())
        .containsExactly(ManagerFailure.Unreachable.class);
  }
}
