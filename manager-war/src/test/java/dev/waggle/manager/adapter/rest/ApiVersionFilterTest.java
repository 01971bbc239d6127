package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.net.URI;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What differs between Jersey and RESTEasy, and between the node's own server and a shared one. */
class ApiVersionFilterTest {
  @Test
  void a_path_is_read_with_and_without_its_first_slash() {
    assertThat(ApiVersionFilter.absolute("v1.41/nodes")).isEqualTo("/v1.41/nodes");
    assertThat(ApiVersionFilter.absolute("/v1.41/nodes")).isEqualTo("/v1.41/nodes");
  }

  @Test
  void the_path_without_its_version_stays_below_the_context_root() {
    assertThat(ApiVersionFilter.resolve(URI.create("http://x/"), "/nodes")).isEqualTo("/nodes");
    assertThat(ApiVersionFilter.resolve(URI.create("http://x/waggle/"), "/nodes"))
        .isEqualTo("/waggle/nodes");
  }

  @Test
  void no_resource_takes_what_only_jersey_injects() {
    assertThat(
            new EngineApiApplication()
                .getClasses().stream()
                    .filter(type -> type.isAnnotationPresent(Path.class))
                    .flatMap(type -> Stream.of(type.getMethods())))
        .isNotEmpty()
        .noneMatch(method ->
            Stream.of(method.getParameterTypes()).anyMatch(ContainerRequestContext.class::equals));
  }
}
