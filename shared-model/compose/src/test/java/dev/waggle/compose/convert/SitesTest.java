package dev.waggle.compose.convert;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SitesTest {
  private static final String LINE = "x-waggle-site: a.test:80";
  private static final String OWN = "traefik.http.routers.own.rule: Host(`b.test`)";

  private static LoadedStack load(String entry, String... files) {
    return Stacks.load(Dialect.COMPOSE, Stacks.source(Stacks.with(entry), files));
  }

  private static ServiceSpec web(LoadedStack loaded) {
    assertThat(loaded.notes()).filteredOn(note -> note.level() != Note.Level.INFO).isEmpty();
    return loaded.specs().services().get(1);
  }

  private static List<String> urls(LoadedStack loaded) {
    return Site.of(web(loaded)).stream().map(Site::url).toList();
  }

  private static List<String> networks(String entry) {
    return web(load(entry)).taskNetworks().stream()
        .map(one -> one.target().orElseThrow() + one.aliases().orElse(List.of()))
        .toList();
  }

  private static TraefikLabels beside(String labels) {
    return TraefikLabels.of(web(load(LINE + " + deploy: {labels: {" + labels + "}}")));
  }

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void one_line_declares_a_site(Dialect dialect) {
    StackSource source = Stacks.source(Stacks.with("x-waggle-site: Shop.Test.:${MODE}"));
    ServiceSpec web =
        web(ComposeLoader.load("demo", dialect, source, Sources.of(source), Set.of()));
    Site site = Site.of(web).getFirst();
    assertThat(site.url()).isEqualTo("https://shop.test");
    assertThat(site.isDeclared()).isTrue();
    assertThat(TraefikLabels.of(web).port(site.router())).contains("440");
  }

  @Test
  void the_service_keeps_its_networks_and_has_no_alias_among_other_stacks() {
    assertThat(networks(LINE)).containsExactly("demo_default[web]", "web[]");
    assertThat(networks(LINE + " + networks: [web] + /networks: {web: {}}"))
        .containsExactly("demo_web[web]", "web[]");
    assertThat(networks(LINE + " + networks: [p] + /networks: {p: {external: true, name: web}}"))
        .containsExactly("web[web]");
    assertThat(networks("x-waggle-site: []")).containsExactly("demo_default[web]");
  }

  @Test
  void a_wildcard_is_checked_under_a_name_that_it_matches() {
    LoadedStack loaded = load("x-waggle-site: [{host: '*.a.test', port: 80, check: /up}]");

    assertThat(urls(loaded)).containsExactly("https://waggle-check.a.test/up");
    assertThat(TraefikLabels.of(web(loaded)).labels())
        .containsEntry("traefik.http.routers.waggle-demo_web-1.rule", "Host(`*.a.test`)")
        .containsEntry("traefik.http.routers.waggle-demo_web-1.priority", "1");
  }

  @ParameterizedTest
  @CsvSource({"http,,", "https,https,any-certificate@http", "grpc,h2c,"})
  void the_protocol_chooses_scheme_and_transport(String protocol, String scheme, String transport) {
    ServiceSpec web =
        web(load("x-waggle-site: [{host: a.test, port: 80, protocol: " + protocol + "}]"));
    TraefikLabels labels = TraefikLabels.of(web);
    String router = Site.of(web).getFirst().router();

    assertThat(labels.ofBalancer(router, "server.scheme").orElse(null)).isEqualTo(scheme);
    assertThat(labels.ofBalancer(router, "serverstransport").orElse(null)).isEqualTo(transport);
  }

  @Test
  void the_long_form_names_the_check_and_middlewares() {
    LoadedStack loaded =
        load(
            "x-waggle-site: [{host: a.test, port: 80, check: /up, middlewares: [m, n], grace: 2m},"
                + " {host: b.test, port: 81, check: false}, c.test:82]");
    assertThat(urls(loaded))
        .containsExactly("https://a.test/up", "https://b.test", "https://c.test");
    assertThat(Site.of(web(loaded))).extracting(Site::checked).containsExactly(true, false, true);
    assertThat(web(loaded).labelsOrEmpty())
        .containsEntry("traefik.http.routers.waggle-demo_web-1.middlewares", "m,n")
        .containsEntry("dev.waggle.site.grace", "2m");
  }

  @Test
  void a_later_file_or_an_extending_service_replaces_the_sites() {
    String other = "services: {web: {x-waggle-site: [b.test:80]}}";
    StackSource two =
        Stacks.source(Stacks.with("x-waggle-site: [a.test:80]"), "b.yaml", other)
            .withCompose(List.of("compose.yaml", "b.yaml"));
    for (Dialect dialect : Dialect.values()) {
      assertThat(urls(Stacks.load(dialect, two))).containsExactly("https://b.test");
    }
    String extend = "extends: {file: b.yaml, service: web}";
    assertThat(urls(load(extend, "b.yaml", other))).containsExactly("https://b.test");
    assertThat(urls(load(extend + " + " + LINE, "b.yaml", other)))
        .containsExactly("https://a.test");
    assertThat(urls(load("/include: [b.yaml]", "b.yaml", other))).containsExactly("https://b.test");
    assertThat(urls(load("<<: {x-waggle-site: &site a.test:80}")))
        .containsExactly("https://a.test");
  }

  @Test
  void a_router_beside_it_keeps_its_port() {
    TraefikLabels two = beside(OWN + ", traefik.http.services.Api.loadbalancer.server.port: 81");
    assertThat(two.ofRouter("own", "service")).contains("Api");
    assertThat(two.port("waggle-demo_web-1")).contains("80");
    TraefikLabels none = beside(OWN);
    assertThat(none.ofRouter("own", "service")).isPresent();
    assertThat(none.port("own")).contains("80");
  }

  @Test
  void options_of_the_only_balancer_apply_to_the_site() {
    TraefikLabels labels = beside("traefik.http.services.s.loadbalancer.sticky.cookie: true");
    assertThat(labels.ofRouter("waggle-demo_web-1", "service")).isEqualTo(Optional.of("s"));
    assertThat(labels.port("waggle-demo_web-1")).contains("80");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.test | HOST:PORT
          https://a.test | without https://
          https://a.test:80 | without https://
          a.test:80/api | HOST:PORT
          "" | HOST:PORT
          a.test:0 | from 1 to 65535
          a.test:65536 | from 1 to 65535
          bücher.test:80 | xn--
          "a.*.test:80" | full DNS name
          "*.test:80" | full DNS name
          {host: a.test, port: 80, protocol: tcp} | grpc
          10.0.0.1:80 | full DNS name
          a`.test:80 | full DNS name
          localhost:80 | full DNS name
          {host: a.test} | needs host and port
          {host: a.test, port: 80, chek: /} | the nearest is check
          {host: a.test, port: 80, check: up} | must be a path
          {host: a.test, port: 80, grace: 9h} | from 1s to 30m
          [a.test:80, A.test:81] | twice
          a.test:80 + network_mode: host | remove network_mode
          a.test:80 + deploy: {mode: global-job} | a job cannot
          a.test:80 + /  app: {extends: web} | service app has this host, too
          [a.test:80, c.test:81] + deploy: {labels: [traefik.http.routers.r.rule=x]} | routers.r.service=NAME
          """)
  void a_mistake_is_refused_with_its_line(String value, String text) {
    assertThat(load("x-waggle-site: " + value).notes())
        .filteredOn(Note::isError)
        .singleElement()
        .satisfies(note -> assertThat(note.format()).startsWith("compose.yaml:5: ").contains(text));
  }

  @Test
  void the_number_of_sites_is_limited() {
    String sites =
        IntStream.rangeClosed(0, Site.MAX_PER_SERVICE)
            .mapToObj(i -> "h" + i + ".test:80")
            .collect(Collectors.joining(", "));
    assertThat(load("x-waggle-site: [" + sites + "]").notes().getFirst().text())
        .contains("than 100");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          x-waggle-sites: a.test:80 | the nearest is x-waggle-site
          deploy: {x-waggle-site: a.test:80} | write x-waggle-site in the service
          deploy: {labels: [traefik.http.router.a.rule=x]} | the nearest is traefik.http.routers.a.rule
          deploy: {labels: [traefik.http.routers.a.middlewares=gzip@docker]} | remove the suffix @docker
          x-waggle-site: {host: a.test, port: 80, middlewares: [b@docker, c]} | remove the suffix @docker
          deploy: {labels: [traefik.http.services.a.mirroring.service=b]} | labels cannot set this key
          deploy: {labels: {"traefik.http.routers.${A}-api.priority": 1}} | write the labels as a list
          labels: {team.$A: x} | write the labels as a list
          """)
  void a_key_without_effect_gets_advice(String entry, String text) {
    Note note = load(entry).notes().getFirst();
    assertThat(note.format()).startsWith("compose.yaml:5: ").contains(text);
    assertThat(note.strict().level()).isEqualTo(Note.Level.WARNING);
  }

  @Test
  void a_list_has_variables_in_its_keys() {
    assertThat(load("deploy: {labels: ['traefik.http.routers.${A:-a}.priority=1']}").notes())
        .isEmpty();
  }
}
