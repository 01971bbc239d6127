package dev.waggle.manager.adapter.gate.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.rest.EngineApiApplication;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each resource has a row in {@link Routes}. Without one the catch-all row matches, and the host's
 * engine gets the requests.
 */
class ResourceRoutesTest {

  @Test
  void no_request_to_a_resource_goes_to_the_engine() {
    Set<Class<?>> resources = new EngineApiApplication().getClasses();
    assertThat(resources.stream().flatMap(ResourceRoutesTest::requests)).contains("GET /nodes/x");
    assertThat(goneToTheEngine(resources)).isEmpty();
  }

  @Test
  void a_resource_without_a_row_is_found() {
    assertThat(goneToTheEngine(Set.of(WithoutRow.class)))
        .containsExactlyInAnyOrder("GET /volumes", "GET /volumes/x/size");
  }

  /** A resource without a route. Requests for volumes go to the engine. */
  @Path("/volumes")
  public static final class WithoutRow {
    @GET
    public String list() {
      return "";
    }

    @GET
    @Path("{id}/size")
    public String size() {
      return "";
    }
  }

  private static List<String> goneToTheEngine(Set<Class<?>> resources) {
    return resources.stream()
        .flatMap(ResourceRoutesTest::requests)
        .filter(ResourceRoutesTest::isEngines)
        .toList();
  }

  private static boolean isEngines(String request) {
    String[] words = request.split(" ");
    return Routes.of(new Caller.Local(0, 1), words[0], words[1], Routes.Preference.NOTHING)
            instanceof Route.AtEngine
        // Local network requests are routed to the engine, but the gate calls these as a manager.
        && Routes.of(
                new Caller.Node("m", Caller.Role.MANAGER, "c"),
                words[0],
                words[1],
                Routes.Preference.NOTHING)
            instanceof Route.Refused;
  }

  /** Returns the requests that the resource serves, such as {@code GET /nodes/x}. */
  static Stream<String> requests(Class<?> resource) {
    return Arrays.stream(resource.getMethods())
        .flatMap(method ->
            Arrays.stream(method.getAnnotations())
                .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
                .flatMap(Stream::ofNullable)
                .map(http -> http.value() + " " + path(resource, method)));
  }

  static String path(Class<?> resource, Method method) {
    String below =
        Optional.ofNullable(method.getAnnotation(Path.class)).map(Path::value).orElse("");
    String path = resource.getAnnotation(Path.class).value() + "/" + below;
    return path.replaceAll("\\{[^}]+}", "x").replaceAll("/+", "/").replaceAll("(.)/$", "$1");
  }
}
