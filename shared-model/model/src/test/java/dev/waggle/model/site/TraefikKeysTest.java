package dev.waggle.model.site;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraefikKeysTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          traefik.http.router.a.rule, traefik.http.routers.a.rule
          treafik.http.routers.a.rule, traefik.http.routers.a.rule
          traefik.https.routers.a.ruel, traefik.http.routers.a.rule
          traefik.routers.a.rule, traefik.http.routers.a.rule
          traefik.http.routers.rule, traefik.http.routers.NAME.rule
          traefik.http.routers.a.entrypoint, traefik.http.routers.a.entrypoints
          traefik.http.routers.a.certresolver, traefik.http.routers.a.tls.certresolver
          traefik.http.service.a.loadbalancer.port, traefik.http.services.a.loadbalancer.server.port
          traefik.http.services.a.server.port, traefik.http.services.a.loadbalancer.server.port
          traefik.http.middleware.a.compress, traefik.http.middlewares.a.compress
          traefik.enabled, traefik.enable
          """)
  void a_misspelt_key_has_a_nearest(String key, String meant) {
    assertThat(TraefikKeys.meant(key)).contains(meant);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Traefik.HTTP.Routers.Shop.entryPoints",
        "traefik.http.routers.router.tls",
        "traefik.http.routers.a.tls.domains[0].main",
        "traefik.http.routers.a.observability.accesslogs",
        "traefik.http.services.a.loadbalancer.responseforwarding.flushinterval",
        "traefik.http.services.a.loadbalancer.passivehealthcheck.failurewindow",
        "traefik.http.services.a.loadbalancer.healthcheck.port",
        "traefik.http.services.a.loadbalancer.server.preservepath",
        "traefik.http.services.a.weighted.services[0].name",
        "traefik.http.middlewares.server.plugin.anything.prot",
        "traefik.tcp.services.a.loadbalancer.server.tls",
        "traefik.tcp.routers.a.tls.passthrough",
        "traefik.tls.stores.default.defaultgeneratedcert.resolver",
        "traefik.constraint-label",
        "traefik.tags",
        "traefik.port",
        "traefik.frontend.rule",
        "traefik.",
        "traffic.class",
        "traefik"
      })
  void other_keys_raise_no_alarm(String key) {
    assertThat(TraefikKeys.meant(key)).isEmpty();
  }
}
