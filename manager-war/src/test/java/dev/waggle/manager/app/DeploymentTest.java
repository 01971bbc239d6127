package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.GateFilter;
import jakarta.servlet.FilterRegistration;
import jakarta.servlet.ServletContext;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeploymentTest {
  @Test
  void no_node_starts_without_the_filter_that_closes_the_servers_own_port() {
    assertThatThrownBy(() -> Deployment.requireGateFilter(withFilter("org.example.Other")))
        .hasMessageContaining("without its servlets: start it again");
    assertThatCode(() -> Deployment.requireGateFilter(withFilter(GateFilter.class.getName())))
        .doesNotThrowAnyException();
  }

  private static ServletContext withFilter(String name) {
    return answering(
        ServletContext.class, Map.of("one", answering(FilterRegistration.class, name)));
  }

  private static <T> T answering(Class<T> type, Object answer) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> answer));
  }
}
