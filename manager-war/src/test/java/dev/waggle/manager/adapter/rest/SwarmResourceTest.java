package dev.waggle.manager.adapter.rest;

import static dev.waggle.manager.core.Clusters.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.spec.cluster.ClusterSpec;
import jakarta.ws.rs.QueryParam;
import java.lang.reflect.Method;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SwarmResourceTest {
  /** Aborts a request after its command ran, since building a response needs a server. */
  private static final class Decided extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final CommandRunner runner = new CommandRunner(cluster());

  private final Proposals proposals =
      new Proposals() {
        @Override
        public <R> R submit(Command<R> command) {
          runner.done(command);
          throw new Decided();
        }

        @Override
        public ClusterState read() {
          return runner.state();
        }

        @Override
        public ClusterState stale() {
          return runner.state();
        }
      };

  private Cluster swarm() {
    return runner.state().cluster().orElseThrow();
  }

  /** Calls the resource as the server does, binding query parameters by name. */
  private JoinTokens update(Map<String, String> query) {
    Method update =
        Stream.of(SwarmResource.class.getMethods())
            .filter(method -> method.getName().equals("update"))
            .findFirst()
            .orElseThrow();
    byte[] body = EngineJson.api().toJsonBytes(ClusterSpec.DEFAULT);
    Object[] arguments =
        Stream.of(update.getParameters())
            .map(parameter -> parameter.getAnnotation(QueryParam.class))
            .map(named -> named == null ? body : query.getOrDefault(named.value(), ""))
            .toArray();
    // An update does not use the membership argument.
    SwarmResource resource = new SwarmResource(null, proposals, new Roots(InstantSource.system()));
    assertThatThrownBy(() -> update.invoke(resource, arguments)).hasCauseInstanceOf(Decided.class);
    return swarm().joinTokens().orElseThrow();
  }

  private String version() {
    return Long.toString(swarm().version().index());
  }

  @ParameterizedTest
  @ValueSource(strings = {"rotateWorkerToken", "rotateManagerToken"})
  void the_token_that_is_named_is_rotated_and_the_other_one_stays(String flag) {
    JoinTokens before = update(Map.of("version", version()));
    JoinTokens after = update(Map.of("version", version(), flag, "1"));

    boolean worker = flag.equals("rotateWorkerToken");
    assertThat(!after.worker().equals(before.worker())).as("worker's").isEqualTo(worker);
    assertThat(!after.manager().equals(before.manager())).as("manager's").isEqualTo(!worker);
  }
}
