package dev.waggle.model.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteTest {
  private static final String RULE = "traefik.http.routers.shop.rule";

  private static ServiceSpec spec(String... labels) {
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < labels.length; i += 2) {
      all.put(labels[i], labels[i + 1]);
    }
    return ServiceSpec.of("shop_web", TaskSpec.EMPTY, ServiceMode.Replicated.ONE).withLabels(all);
  }

  private static String urls(String... labels) {
    return Site.of(spec(labels)).stream().map(Site::url).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      textBlock =
          """
          Host(`Shop.test`)                                         # https://shop.test
          Host("a.test") || host(`b.test`)                          # https://a.test https://b.test
          (Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/api`)  # https://a.test/api https://b.test/api
          Host(`a.test`) || Host(`b.test`) && Path(`/x`)            # https://a.test https://b.test/x
          Host(`a.test`) && !PathPrefix(`/admin`)                   # https://a.test
          Host(`a.test`) || HostRegexp(`.+`)                        # https://a.test
          Host(`a.test`) && Method(`POST`)                          # ''
          Host(`a.test`) && !ClientIP(`10.0.0.0/8`)                 # ''
          Host(`a.test`) && PathPrefix(`/a b`)                      # ''
          !Host(`a.test`)                                           # ''
          Host(`*.a.test`)                                          # https://waggle-check.a.test
          Host(`a.*.test`)                                          # ''
          Host(`a.test:8080`)                                       # ''
          Host(`a.test`                                             # ''
          Host(`a.test`) Host(`b.test`)                             # ''
          Host(a.test)                                              # ''
          """)
  void a_request_is_derived_only_where_it_is_certain_to_match(String rule, String expected) {
    assertThat(urls(RULE, rule)).isEqualTo(expected);
  }

  @Test
  void no_rule_breaks_a_request_or_the_stack() {
    assertThat(urls(RULE, "Host(`a.test\r\nX: y`)")).isEmpty();
    assertThat(urls(RULE, "(".repeat(4_000) + "Host(`a.test`)" + ")".repeat(4_000))).isEmpty();
    assertThat(urls(RULE, "!".repeat(9_000) + "Host(`a.test`)")).isEmpty();
  }

  @Test
  void entry_points_choose_the_scheme() {
    String plain = "traefik.http.routers.plain.";
    assertThat(urls(plain + "rule", "Host(`a.test`)", plain + "entryPoints", "web"))
        .isEqualTo("http://a.test");
    assertThat(
            urls(
                plain + "rule",
                "Host(`a.test`)",
                plain + "entrypoints",
                "web",
                RULE,
                "Host(`a.test`)"))
        .isEqualTo("https://a.test");
    assertThat(urls(plain + "rule", "Host(`a.test`)", plain + "entrypoints", "own")).isEmpty();
    assertThat(urls(RULE, "Host(`a.test`)", "traefik.enable", "false")).isEmpty();
  }

  @Test
  void a_rule_with_a_misspelt_key_is_still_a_site() {
    assertThat(urls("traefik.http.router.shop.rule", "Host(`a.test`)")).isEqualTo("https://a.test");
    assertThat(urls("treafik.http.routers.shop.rule", "Host(`a.test`)"))
        .isEqualTo("https://a.test");
    assertThat(urls("caddy.rule", "Host(`a.test`)")).isEmpty();
  }

  @Test
  void the_address_for_people_has_no_token_of_the_path() {
    String path = "/hooks/v1/0f8fad5bd9cb469fa165/new";
    List<Site> sites = Site.of(spec(RULE, "Host(`a.test`) && Path(`" + path + "`)"));

    assertThat(sites).extracting(Site::path).containsExactly(path);
    assertThat(sites).extracting(Site::url).containsExactly("https://a.test/hooks/v1/…");
  }

  @Test
  void a_label_names_the_path_or_opts_out() {
    List<Site> sites =
        Site.of(
            spec(
                RULE,
                "Host(`a.test`) || Host(`b.test`)",
                "dev.waggle.site.check",
                "/up?key=1 B.test=off"));

    assertThat(sites).extracting(Site::path).containsExactly("/up?key=1", "/");
    assertThat(sites).extracting(Site::url).containsExactly("https://a.test/up", "https://b.test");
    assertThat(sites).extracting(Site::checked).containsExactly(true, false);
    assertThat(Labels.faults(spec("dev.waggle.site.check", "up"))).hasSize(1);
    assertThat(Labels.faults(spec("dev.waggle.site.check", "/a\r\nX: y"))).hasSize(1);
    assertThat(Labels.faults(spec("dev.waggle.site.grace", "2h"))).hasSize(1);
  }
}
