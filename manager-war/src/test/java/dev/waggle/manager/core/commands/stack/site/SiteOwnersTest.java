package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.adapter.rest.warn.ServiceWarnings;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SiteOwnersTest {
  private static final String HTTPS =
      """
      services:
        proxy: {image: "traefik:v3", networks: [web]}
        certs: {image: lego}
      networks: {web: {external: true}}
      """;

  private static final String LINE =
      """
      services:
        web:
          image: web:1
          x-waggle-site: shop.test:8000
      """;

  private static final String SHARED = "dev.waggle.site.shared: true";
  private static final String SHOP = "Host(`shop.test`)";

  private final Shop shop = new Shop();

  private void createWeb() {
    shop.world.submit(
        NetworkCommands.create(EngineJson.api().fromJson("{\"Name\":\"web\"}", NetworkSpec.class)));
  }

  private void setUpHttps() {
    createWeb();
    deploy("https", HTTPS);
  }

  /** The rule is on line 7, the port on line 8. */
  private static String plain(String router, String balancer, String rule, String... more) {
    return """
    services:
      web:
        image: web:1
        networks: [web]
        deploy:
          labels:
            traefik.http.routers.%s.rule: '%s'
            traefik.http.services.%s.loadbalancer.server.port: 8000
            %s
    networks: {web: {external: true}}
    """
        .formatted(router, rule, balancer, String.join("\n        ", more));
  }

  private StackPlan deploy(String stack, String yaml) {
    return shop.submit(shop.command(stack, shop.request(yaml))).plan().orElseThrow();
  }

  private List<Note> warnings(String stack, String yaml) {
    return deploy(stack, yaml).notes().stream()
        .filter(note -> note.level() == Note.Level.WARNING)
        .toList();
  }

  private void assertRefused(String stack, String yaml, String... texts) {
    assertThatThrownBy(() -> deploy(stack, yaml)).hasMessageContainingAll(texts);
  }

  @Test
  void a_site_needs_the_https_stack_even_if_its_network_exists() {
    assertRefused("shop", LINE, "compose.yaml:4: services.web.x-waggle-site: ", "https/setup");
    assertRefused("shop", plain("a", "a", SHOP), "--opt encrypted", "https/setup");
    createWeb();
    assertRefused("shop", LINE, "needs the HTTPS stack");
  }

  @Test
  void a_rehearsal_cannot_take_the_site() {
    setUpHttps();
    assertThat(warnings("shop", LINE)).isEmpty();
    assertRefused(
        "rehearsal",
        LINE,
        "compose.yaml:4: ",
        "service shop_web of stack shop has the site shop.test",
        "dev.waggle.site.shared=true");
    assertThat(shop.world.state().serviceNamed("rehearsal_web")).isEmpty();
    assertThat(warnings("blog", LINE.replace("shop.test", "blog.test"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Host(shop.test)", "Host(`shop.test`", "Host:shop.test"})
  void a_rule_that_cannot_be_read_is_named_but_not_quoted(String rule) {
    setUpHttps();

    assertThat(warnings("shop", plain("a", "a", rule)))
        .singleElement()
        .satisfies(note -> {
          assertThat(note.format())
              .contains("compose.yaml:7: ", "cannot read the rule")
              .doesNotContain("shop.test");
          assertThat(note.strict().isError()).isFalse();
        });
    assertThat(warnings("off", plain("b", "b", rule, "traefik.enable: false"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "traefik.http.routers.a.middleware: auth",
        "treafik.http.routers.a.middlewares: auth",
        "traefik.http.routers.a.middlewares: auth@docker",
        "traefik.http.routers.a.tls.option: mutual",
        "traefik.http.routers.a.parentRefs: guard",
        "traefik.http.middleware.auth.basicauth.users: hunter2",
        "traefik.tls.options.default.clientAuth.clientAuthType: RequireAndVerifyClientCert",
        "'traefik.http.middleware.auth.basicauth.users:anna:hunter2': ''",
        "traefik.enabled: false"
      })
  void a_protection_without_effect_is_refused(String label) {
    setUpHttps();
    assertThatThrownBy(() -> deploy("shop", plain("a", "a", SHOP, label)))
        .hasMessageContainingAll("compose.yaml:9: ", "unprotected")
        .hasMessageNotContaining("hunter2");
    assertThat(shop.world.state().serviceNamed("shop_web")).isEmpty();
  }

  @Test
  void a_protection_without_effect_only_warns_until_it_changes() {
    setUpHttps();
    String typo = "traefik.http.routers.a.middleware";
    deploy("shop", plain("a", "a", SHOP));
    var spec = shop.world.stored("shop_web").spec();
    var labels = new HashMap<>(spec.labelsOrEmpty());
    labels.put(typo, "auth");
    shop.world.deploy(spec.withLabels(Optional.of(labels)));
    String old = plain("a", "a", SHOP, typo + ": auth");

    assertThat(warnings("shop", old.replace("web:1", "web:2")))
        .anyMatch(note -> note.text().contains("the nearest is"));
    shop.converge();
    assertRefused("shop", old.replace("auth", "login"), "the nearest is " + typo + "s");
    deploy("shop", plain("a", "a", SHOP));
    shop.rollBack();
    assertThat(shop.world.stored("shop_web").spec().labelsOrEmpty()).containsKey(typo);
  }

  @Test
  void a_label_that_does_no_harm_is_not_refused() {
    setUpHttps();
    String middlewares = "traefik.http.routers.a.middlewares: auth@docker";
    deploy(
        "shop",
        plain("a", "a", SHOP, "traefik.enabled: true", "traefik.http.routers.a.priorty: 1"));
    String off = plain("a", "a", SHOP, middlewares, "traefik.enable: false");
    deploy("shop", off);
    assertRefused("shop", off.replace("false", "true"), "@docker");
    String ownProxy =
        plain("a", "a", SHOP, middlewares)
            .replace("[web]", "[default]")
            .replace("services:\n", "services:\n  proxy: {image: 'traefik:v2'}\n");
    deploy("own", ownProxy);
    assertRefused("own", ownProxy.replace("middlewares", "middleware"), "the nearest is");
  }

  @Test
  void a_name_has_one_owner() {
    setUpHttps();
    String auth = "traefik.http.middlewares.auth.basicauth.users: ";
    String blog = "Host(`blog.test`)";
    deploy("shop", plain("shop", "shop", SHOP, auth + "a"));
    assertRefused("blog", plain("Shop", "blog", blog), "yaml:7: ", "router shop", "drops both");
    assertRefused("blog", plain("shop", "shop", blog, SHARED), "drops both");
    assertRefused("blog", plain("blog", "shop", blog), "yaml:8: ", "Traefik service shop");
    assertRefused("blog", plain("blog", "blog", blog, auth + "b"), "middleware auth");
    assertThat(warnings("blog", plain("blog", "blog", blog, auth + "a"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          Host(`a.test`) ; host( "A.Test." )
          Host(`a.test`) ; Host(`b.test`) || (Host(`a.test`))
          Host(`a.test`) ; PathPrefix(`/`) && Host(`a.test`)
          Host(`a.test`) && Path(`/x`) ; Path(`/x`) && (Host(`b.test`) || Host(`a.test`))
          HostRegexp(`.+`) && !Header(`K`, `token`) ; !Header(`k`,`token`)&&HostRegexp(`.+`)
          """)
  void a_rule_is_the_same_in_any_spelling(String first, String second) {
    setUpHttps();
    deploy("one", plain("one", "one", first));
    assertThatThrownBy(() -> deploy("two", plain("two", "two", second)))
        .hasMessageContainingAll("compose.yaml:7: ", "one_web")
        .hasMessageNotContaining("token");
  }

  @ParameterizedTest
  @ValueSource(strings = {" && PathPrefix(`/api`)", " && !Path(`/a`)", " && Header(`Canary`, `1`)"})
  void a_narrower_rule_is_free(String more) {
    setUpHttps();
    deploy("shop", LINE);
    assertThat(warnings("api", plain("api", "api", SHOP + more))).isEmpty();
  }

  @Test
  void another_entry_point_and_a_disabled_service_take_nothing() {
    setUpHttps();
    deploy("shop", LINE);
    assertThat(warnings("a", plain("a", "a", SHOP, "traefik.http.routers.a.entrypoints: web")))
        .isEmpty();
    assertThat(warnings("b", plain("b", "b", SHOP, "traefik.enable: false"))).isEmpty();
    assertRefused("c", plain("c", "c", SHOP), "shop_web");
  }

  @Test
  void the_label_lets_its_service_join() {
    setUpHttps();
    deploy("blue", LINE);
    String green = LINE + "    deploy: {labels: {" + SHARED + "}}";
    assertThat(warnings("green", green))
        .singleElement()
        .satisfies(note -> assertThat(note.text()).contains("begins to share", "blue_web"));
    assertThat(warnings("green", green.replace("web:1", "web:2"))).isEmpty();
    assertThat(warnings("blue", LINE.replace("web:1", "web:2"))).isEmpty();
    assertRefused("rehearsal", LINE, "has the site shop.test");
  }

  @Test
  void sharing_by_two_balancers_is_said_to_feed_only_one() {
    setUpHttps();
    deploy("blue", plain("blue", "blue", SHOP));
    assertThat(warnings("green", plain("green", "green", SHOP, SHARED)))
        .singleElement()
        .satisfies(note -> assertThat(note.text()).contains("only one"));
    deploy("green", plain("green", "blue", SHOP, SHARED));
    assertThat(warnings("green", plain("green", "blue", SHOP, SHARED))).isEmpty();
  }

  @Test
  void what_shares_goes_on_until_it_would_break_the_other() {
    createWeb();
    String file = plain("shop", "shop", SHOP);
    deploy("shop", file);
    assertThat(warnings("copy", file)).as("at a proxy of the user's").isEmpty();
    deploy("https", HTTPS);

    assertThat(deploy("copy", file).changes()).isEmpty();
    assertThat(warnings("copy", file.replace("web:1", "web:2")))
        .singleElement()
        .satisfies(note -> assertThat(note.strict().isError()).isFalse());
    Service copy = shop.world.stored("copy_web");
    assertThat(ServiceWarnings.ofStored(shop.world.state(), copy, copy.spec()))
        .anyMatch(text -> text.contains("shop_web of stack shop"));
    assertRefused("copy", file.replace("shop.test", "copy.test"), "drops both");
    String more = "  more: {image: more, x-waggle-site: \"shop.test:80\"}\nnetworks: {web";
    assertRefused("copy", file.replace("networks: {web", more), "shop_web");
  }

  @Test
  void a_rollback_cannot_take_a_site_back() {
    setUpHttps();
    shop.rollOut(LINE);
    shop.rollOut(LINE.replace("shop.test", "new.test"));
    deploy("blog", LINE);
    assertThatThrownBy(shop::rollBack)
        .hasMessageContaining("service shop_web: service blog_web of stack blog has the site");
  }

  @Test
  void a_renamed_service_does_not_leave_its_old_version_answering() {
    shop.noPrune = true;
    setUpHttps();
    deploy("shop", LINE);
    String renamed = LINE.replace("  web:", "  app:");
    assertRefused("shop", renamed, "shop_web", "--prune");

    shop.noPrune = false;
    shop.deploy(renamed);
    assertThat(shop.stack().services()).extracting(Service::name).containsExactly("shop_app");
  }

  @Test
  void two_services_of_a_file_may_share_unless_traefik_drops_both() {
    setUpHttps();
    String second =
        "  api:\n    image: api:1\n    networks: [web]\n    deploy: {labels: {traefik.http.routers.%s.rule: '%s'}}\nnetworks: {web";
    String first = plain("shop", "shop", SHOP).replace("networks: {web", second);
    assertRefused("shop", first.formatted("shop", "Host(`api.test`)"), "drops both");
    assertThat(warnings("shop", first.formatted("api", SHOP))).isNotEmpty();
  }

  @Test
  void an_export_deploys_without_a_change() {
    setUpHttps();
    deploy("shop", LINE + "    networks: [web]\nnetworks: {web: {}}");
    String exported = StackFiles.export(shop.stack(), false);
    assertThat(exported).doesNotContain("cannot say");
    assertThat(deploy("shop", exported).changes()).isEmpty();
  }
}
