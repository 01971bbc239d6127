package dev.waggle.manager.adapter.gate.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.rest.EngineApiApplication;
import dev.waggle.protocol.exec.ContainerOperation;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Walks all routes with the key of the stack {@code x}. A new one is closed until it is named here.
 */
class KeyRoutesTest {
  private static final String OPEN =
      """
      GET /_ping
      HEAD /_ping
      GET /version
      GET /containers/x/json
      POST /containers/x/attach
      POST /containers/x/resize
      GET /services
      GET /services/x
      DELETE /services/x
      GET /services/x/logs
      GET /tasks
      GET /tasks/x
      GET /tasks/x/logs
      GET /waggle/v1/images
      GET /waggle/v1/images/upload
      POST /waggle/v1/images/upload
      POST /waggle/v1/runs/x/create
      POST /waggle/v1/runs/x/renew
      POST /waggle/v1/runs/x/start/x
      GET /waggle/v1/services/x/explain
      GET /waggle/v1/sites
      POST /waggle/v1/sites/check/x
      GET /waggle/v1/stacks/x/changes
      GET /waggle/v1/stacks/x/logs
      GET /waggle/v1/stacks/x/defaults
      GET /waggle/v1/stacks/x/kept
      GET /waggle/v1/stacks/x/values
      POST /waggle/v1/stacks/x/values
      POST /waggle/v1/stacks/x/values/plan
      GET /waggle/v1/stacks/x/progress
      GET /waggle/v1/stacks/x/revisions
      GET /waggle/v1/stacks/x/status
      POST /waggle/v1/stacks/x/deploy
      POST /waggle/v1/stacks/x/plan
      POST /waggle/v1/stacks/x/restart
      POST /waggle/v1/stacks/x/rollback
      POST /waggle/v1/stacks/x/rollback/plan
      POST /waggle/v1/stacks/x/run
      POST /waggle/v1/stacks/x/start
      POST /waggle/v1/stacks/x/stop
      """;

  private static boolean isOpen(String stack, String request) {
    String[] words = request.split(" ", -1);
    Caller key = new Caller.Key("ci", "0".repeat(64), stack);
    return !(Routes.of(key, words[0], words[1], Routes.Preference.NOTHING)
        instanceof Route.Refused);
  }

  @Test
  void of_all_rows_resources_and_container_operations_only_these_are_open() {
    Stream<String> paths =
        Stream.of(
                Routes.TABLE.stream()
                    .map(row -> "/" + String.join("/", row.path()).replace("*", "x"))
                    .flatMap(path -> Stream.of(path, path + "/x", path + "/x/x")),
                new EngineApiApplication()
                    .getClasses().stream()
                        .flatMap(ResourceRoutesTest::requests)
                        .map(request -> request.split(" ", -1)[1].replace("/create", "/x")),
                Stream.of("/waggle/v1/runs/x/create", "/build", "/images/json", "/volumes"),
                Arrays.stream(ContainerOperation.values()).map(operation -> operation.path("x")))
            .flatMap(some -> some);

    assertThat(
            paths
                .flatMap(path ->
                    Stream.of("GET", "HEAD", "POST", "PUT", "DELETE")
                        .map(method -> method + " " + path.replaceAll("/+", "/")))
                .distinct()
                .filter(request -> isOpen("x", request)))
        .containsExactlyInAnyOrderElementsOf(OPEN.lines().toList());
  }

  @Test
  void the_routes_of_another_stack_are_closed() {
    assertThat(OPEN.lines().filter(request -> request.matches(".*(stacks|check)/.*")))
        .isNotEmpty()
        .noneMatch(request -> isOpen("x_old", request) || isOpen("X", request));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST /services/create",
        "GET /services/..%2Fswarm",
        "GET /services/x;a=b",
        "GET /containers/%2E%2E/json",
        "POST /containers/x%2Fexec%3F/attach"
      })
  void a_path_that_a_server_would_read_otherwise_is_closed(String request) {
    assertThat(isOpen("x", request)).isFalse();
  }
}
