package dev.waggle.manager.core.commands.stackkey;

import static dev.waggle.manager.core.commands.stackkey.ShopKey.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.ServicesResource;
import dev.waggle.manager.adapter.rest.TasksResource;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stackvalues.KeptInputs;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackSource;
import dev.waggle.protocol.data.DataReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRuleTest {
  private static final String OTHER =
      """
      services:
        db: {image: 'private/db:1', volumes: ['data:/db'], secrets: [pw], networks: [default, web]}
      volumes: {data: {}}
      secrets: {pw: {file: key.txt}}
      networks: {web: {name: web}}
      """;
  private static final String FILE =
      """
      services:
        web:
          image: app:1
          environment: {TOKEN: "${TOKEN}"}
          user: "1000"
          networks: [default, web]
          volumes: ["/srv/uploads:/uploads:ro"]
          secrets: [key]
          deploy: {labels: {traefik.http.routers.shop.rule: "Host(`shop.test`)"}}
        db: {image: 'db:1', volumes: ['rows:/db']}
        # service
      volumes:
        rows: {}
        # volume
      secrets:
        key: {file: key.txt}
        # secret
      networks:
        web: {external: true}
        # network
      """;
  private static final String BINDS_DATA = FILE.replace("/srv/uploads:", "${DATA}:");
  private static final String STORES_DATA = "x-a: ${DATA}\n" + FILE;
  private static final String ENV_AS_CONFIG = "configs: {c: {file: .env}}";
  private static final String LOGIN = "login: {%s, labels: {dev.waggle.registry: r.test}}";
  private static final Input ENV = new Input(Input.Kind.FILE, ".env");
  private static final Input DATA = variable("DATA");

  private final ShopKey key = new ShopKey();
  private final Shop shop = key.shop;

  KeyRuleTest() {
    shop.disks.fill("/srv/uploads", "n1", "n2", "n3");
    key.asAdministrator("shop_old", OTHER);
    key.asAdministrator("shop", FILE);
  }

  private static Input variable(String name) {
    return new Input(Input.Kind.VARIABLE, name);
  }

  private static String with(String service, String section, String definition) {
    return FILE.replace("# service", "tool: {image: 'app:1', " + service + "}")
        .replace("# " + section, definition);
  }

  @Test
  void a_job_starts_no_database_that_was_scaled_to_0() {
    shop.converge();
    shop.attended = false;
    shop.world.scale("shop_db", 0);
    assertThat(key.deploy(FILE.replace("app:1", "app:2"))).isEmpty();
    assertThat(key.deploy(FILE.replace("db:1", "db:2"))).isEmpty();
    shop.world.pass(30);
    assertThat(shop.world.running("shop_db")).isEmpty();
  }

  @Test
  void a_key_changes_what_runs_and_rolls_it_back() {
    shop.converge();
    shop.files.put("key.txt", "second");
    String next =
        with(
                "volumes: ['cache:/c', /tmp, 'rows:/r:ro'], networks: [back], depends_on: [db], secrets: [key],"
                    + " restart: on-failure, healthcheck: {test: 'true'}, mem_limit: 50m, command: go",
                "volume",
                "cache: {}")
            .replace("# network", "back: {internal: true}")
            .replace("app:1", "app:2");

    assertThat(key.deploy(next)).isEmpty();
    assertThat(shop.stack().newest().orElseThrow().summary().toString())
        .contains("client ci (for anna)");
    assertThat(key.refusal(() -> key.stacks.rollback("shop", json(Map.of())))).isEmpty();
    assertThat(shop.stack().service("shop_tool")).isEmpty();
    assertThat(key.deploy(next)).as("its volume is still its own").isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          volumes: ['/:/host']                   | none    | x                                       | Mounts./host
          volumes: ['../other:/host']            | none    | x                                       | Mounts./host
          volumes: ['./data:/data']              | none    | x                                       | Mounts./data
          volumes: ['/srv/uploads:/uploads']     | none    | x                                       | Mounts./uploads
          volumes: ['old_data:/d:ro']               | volume  | old_data: {}                            | Mounts./d
          volumes: ['old_next:/d']               | volume  | old_next: {}                            | Mounts./d
          volumes: ['vol:/d:ro']                      | volume  | vol: {name: shop_old_data}                | Mounts./d
          volumes: ['vol:/d:ro']                      | volume  | vol: {name: blog_data}                    | Mounts./d
          volumes: ['shop_left:/d']              | volume  | shop_left: {external: true}             | Mounts./d
          volumes: ['vol:/d:ro']                      | volume  | vol: {name: 'shop_{{print 1}}'}           | Mounts./d
          volumes: ['vol:/d:ro']                      | volume  | vol: {driver_opts: {type: none, o: bind, device: /}} | Mounts./d
          networks: [web]                        | none    | x                                       | Networks.web
          networks: [n]                          | network | n: {name: shop_old_default}             | Networks.shop_old_default
          networks: [n]                          | network | n: {name: metrics}                      | only an overlay
          networks: [n]                          | network | n: {ipam: {config: [{subnet: 10.9.0.0/24}]}} | only an overlay
          network_mode: host                     | none    | x                                       | Networks.host
          secrets: [shop_old_pw]                 | secret  | shop_old_pw: {external: true}           | Secrets.shop_old_pw
          secrets: [s]                           | secret  | s: {name: shop_old_pw, file: key.txt}   | not of this stack
          init: true                             | secret  | s: {name: shop_old_pw, file: .env, labels: {dev.waggle.on-change: replace}} | not of this stack
          secrets: [s]                           | secret  | s: {name: https_state, file: key.txt}   | another stack's
          secrets: [s]                           | secret  | s: {file: login, labels: {dev.waggle.registry: r.test}} | registry's login
          secrets: [s]                           | secret  | s: {file: key.txt, template_driver: golang} | plain secrets
          privileged: true                       | none    | x                                       | dev.waggle.run
          ports: [{target: 80, published: 80, mode: host}]                       | none    | x                                       | Ports.80
          hostname: db                           | none    | x                                       | Hostname
          deploy: {labels: {traefik.enable: 'true'}} | none | x                                      | traefik.enable
          deploy: {labels: {dev.waggle.one-off: shop_web}} | none | x                                | dev.waggle.one-off
          deploy: {labels: {dev.waggle.depends-on: /shop_old_db}} | none | x                          | dev.waggle.depends-on
          """)
  void a_new_service_or_its_run_reaches_nothing(
      String service, String section, String definition, String why) {
    shop.files.put("login", "user:token");
    shop.disks.fill("shop_left", "n2");
    String file = with(service, section, definition);

    assertThat(key.deploy(file)).contains("compose.yaml:", why, "An administrator must deploy it");
    // A run takes no ports, labels or hostname from its service.
    if (!service.matches("(ports|hostname|deploy).*")) {
      assertThat(key.runFile(file, "shop_tool")).contains("An administrator must deploy it");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user: "1000"             | user: "0"                                | 5: services.web.user
          /uploads:ro              | /uploads                                 | 7: services.web.volumes
          networks: [default, web] | networks: {web: {aliases: [shop_old_db]}} | 6: services.web.networks
          Host(`shop.test`)        | Host(`old.test`) && PathPrefix(`/a`)     | 9: services.web.deploy.labels
          """)
  void the_refusal_names_the_line_and_an_administrator_approves_it(
      String from, String to, String line) {
    String file = FILE.replace(from, to);

    assertThat(key.deploy(file)).startsWith("compose.yaml:" + line);
    assertThat(key.runFile(file, "shop_web").isEmpty()).isEqualTo(line.matches("[69].*"));
    key.asAdministrator("shop", file);
    assertThat(key.deploy(file.replace("app:1", "app:2"))).isEmpty();
    assertThat(key.refusal(() -> key.stacks.rollback("shop", json(Map.of("Revision", 1)))))
        .contains("service shop_web: a key cannot change");
  }

  @Test
  void a_name_that_another_stack_can_have_is_not_the_key_s() {
    assertThat(key.deploy(FILE.replace("# service", "old_web: {image: 'app:1'}")))
        .contains("may be another stack's");
    shop.disks.fill("shop_gone.1.data", "n1");
    assertThat(key.deploy(FILE.replace("# service", "gone: {image: 'app:1'}")))
        .contains("volumes left under it");
  }

  @Test
  void a_new_volume_needs_the_word_of_all_nodes_but_a_release_does_not() {
    shop.disks.silent.add("n3");

    assertThat(key.deploy(FILE.replace("app:1", "app:2"))).isEmpty();
    assertThat(key.deploy(with("volumes: ['vol:/d:ro']", "volume", "vol: {}")))
        .contains("only while all nodes answer");
  }

  @Test
  void what_another_stack_uses_too_is_fixed() {
    key.asAdministrator(
        "guest",
        """
        services: {a: {image: a, secrets: [shop_key], networks: [shop_default], volumes: ['shop_rows:/r:ro']}}
        secrets: {shop_key: {external: true}}
        networks: {shop_default: {external: true}}
        volumes: {shop_rows: {external: true}}
        """);

    assertThat(key.deploy(FILE.replace("app:1", "app:2"))).isEmpty();
    assertThat(key.deploy(with("init: true", "none", ""))).contains("Networks.shop_default");
    assertThat(key.deploy(FILE.replace("rows:/db", "rows:/x"))).contains("Mounts.");
    shop.files.put("key.txt", "second");
    assertThat(key.deploy(FILE)).contains("a service outside the stack uses it");
  }

  @Test
  void an_image_must_be_the_stack_s_or_one_that_the_key_could_pull() {
    String foreign = key.checkout.store("shop_old_db", 1);
    String uploaded = key.checkout.store(StoredImageName.namespace("shop") + "shop_db", 2);
    String neighbour = key.checkout.store(StoredImageName.namespace("shop_old") + "db", 3);

    for (String image : List.of(foreign, neighbour)) {
      assertThat(key.deploy(FILE.replace("db:1", image))).contains("is not of this stack");
    }
    assertThat(key.deploy(FILE.replace("db:1", "private/db:1"))).contains("new to the stack");
    assertThat(key.deploy(FILE.replace("db:1", uploaded))).isEmpty();
    shop.registry.push(shop.registry.push("cache:1", 'a'), 'a');
    assertThat(key.deploy(FILE.replace("# service", "cache: {image: 'cache:1'}"))).isEmpty();
  }

  @Test
  void a_tag_of_a_repository_that_another_stack_uses_is_not_the_stack_s() {
    key.asAdministrator("blog", "services: {web: {image: 'app:blog'}}");

    assertThat(key.deploy(FILE.replace("app:1", "app:blog"))).contains("new to the stack");
  }

  @Test
  void what_a_key_has_set_gives_an_administrator_s_deploy_no_further_reach() {
    String real = FILE.replace("/srv/uploads:", "${DATA}:");
    DeployRequest planting =
        key.request("x-a: ${DATA}\n" + FILE).withVariables(Map.of("DATA", "/srv/other"));
    Optional<KeptSource> before = shop.stack().newest().orElseThrow().source();
    assertThat(key.deploy(planting)).isEmpty();
    assertThat(shop.stack().newest().orElseThrow().source()).isEqualTo(before);
    shop.files.put("key.txt", "second");
    assertThat(key.deploy(planting.withFiles(key.request("x-a: ${DATA}\n" + FILE).files())))
        .isEmpty();
    shop.disks.fill("/srv/other", "n1", "n2", "n3");

    DeployRequest keeping =
        key.request(real).withKeep(List.of(new Input(Input.Kind.VARIABLE, "DATA")));

    assertThat(key.deployAsAdministrator(keeping))
        .contains("Mounts./uploads", "give DATA yourself");
    assertThat(key.deployAsAdministrator(keeping.withVariables(Map.of("DATA", "/srv/other"))))
        .isEmpty();
  }

  /** A release that changes a spec, so that its source is stored. */
  private DeployRequest release(String yaml, Input... keep) {
    return key.request(yaml.replace("app:1", "app:" + (shop.stack().newestNumber() + 1)))
        .withKeep(List.of(keep));
  }

  private static DeployRequest only(DeployRequest request) {
    Map<String, Payload> files = new TreeMap<>(request.files());
    files.put(StackSource.ONLY_FILE, Shop.bytes("services: {db: {profiles: [--only]}}"));
    return request.withFiles(files).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE));
  }

  /** An administrator's deploy from a checkout that has only this file. */
  private String keepAll(String yaml) {
    shop.files.clear();
    shop.disks.fill("/srv/other", "n1", "n2", "n3");
    return key.deployAsAdministrator(key.request(yaml).withKeep(allKept()));
  }

  private List<Input> allKept() {
    return KeptInputs.names(shop.stack()).inputs();
  }

  private void addKey() {
    shop.world.change(draft -> {
      Cluster cluster = draft.state().cluster().orElseThrow();
      RemoteClient ci =
          new RemoteClient("ci", "k/shop", "", List.of(), Instant.EPOCH, Instant.EPOCH, false);
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withClients(List.of(ci))));
    });
  }

  @Test
  void a_variable_that_comes_out_of_a_key_s_file_is_the_key_s() {
    shop.files.put(".env", "TOKEN=t\nDATA=/srv/other");
    assertThat(key.deploy(release(FILE + ENV_AS_CONFIG))).isEmpty();
    shop.files.remove(".env");
    assertThat(key.deploy(release(STORES_DATA, ENV, DATA))).isEmpty();
    assertThat(key.deploy(release(STORES_DATA, DATA).withVariables(Map.of("TOKEN", "t"))))
        .isEmpty();
    shop.disks.fill("/srv/other", "n1", "n2", "n3");

    assertThat(key.deployAsAdministrator(release(BINDS_DATA, DATA)))
        .contains("Mounts./uploads", "give DATA yourself");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_key_s_variable_reaches_no_further_through_a_reference(boolean viaAdministrator) {
    String env = "BASE=/srv/uploads\nDATA=${BASE}";
    shop.files.put(".env", env);
    key.asAdministrator("shop", BINDS_DATA);
    shop.files.remove(".env");
    assertThat(
            key.deploy(release(STORES_DATA, ENV, DATA).withVariables(Map.of("BASE", "/srv/other"))))
        .isEmpty();
    if (viaAdministrator) {
      shop.files.put(".env", env);
      assertThat(key.deployAsAdministrator(release(STORES_DATA, variable("BASE")))).isEmpty();
      shop.files.remove(".env");
    }
    assertThat(key.deploy(release(STORES_DATA, DATA))).isEmpty();

    assertThat(keepAll(BINDS_DATA)).contains("Mounts./uploads", "give BASE yourself");
  }

  @Test
  void a_key_s_variable_does_not_hide_an_administrator_s_new_line() {
    assertThat(key.deploy(release(STORES_DATA).withVariables(Map.of("DATA", "/srv/other"))))
        .isEmpty();
    shop.files.put(".env", "DATA=/srv/uploads");
    shop.disks.fill("/srv/other", "n1", "n2", "n3");

    assertThat(key.deployAsAdministrator(release(BINDS_DATA, DATA))).isEmpty();
    assertThat(StackReach.of(shop.stack())).contains("shop_web: the path /srv/uploads");
  }

  @Test
  void a_config_that_a_key_has_filled_with_only_changes_no_value() {
    shop.files.put(".env", "DATA=/srv/uploads");
    key.asAdministrator("shop", BINDS_DATA);
    shop.files.remove(".env");
    assertThat(key.deploy(release(FILE + ENV_AS_CONFIG, ENV))).isEmpty();
    assertThat(key.deploy(only(release(FILE + "configs: {c: {content: DATA=/srv/other}}"))))
        .isEmpty();
    shop.disks.fill("/srv/other", "n1", "n2", "n3");

    assertThat(key.deployAsAdministrator(release(BINDS_DATA, ENV))).isEmpty();
    assertThat(StackReach.of(shop.stack())).contains("shop_web: the path /srv/uploads");
  }

  @Test
  void a_key_s_rollback_does_not_bring_back_what_an_administrator_has_replaced() {
    addKey();
    shop.files.put(".env", "DATA=/srv/other");
    assertThat(key.deploy(release(FILE + ENV_AS_CONFIG))).isEmpty();
    shop.setImage("shop_db", "db:2");
    long found = shop.stack().newestNumber() + 1;
    shop.files.put(".env", "DATA=/srv/uploads");
    key.asAdministrator("shop", BINDS_DATA + ENV_AS_CONFIG);
    assertThat(shop.stack().revision(found).orThrow().source()).isEmpty();
    assertThat(key.refusal(() -> key.stacks.rollback("shop", json(Map.of("Revision", found)))))
        .isEmpty();

    assertThat(keepAll(BINDS_DATA)).isEmpty();
    assertThat(StackReach.of(shop.stack())).contains("shop_web: the path /srv/uploads");
  }

  @Test
  void what_a_key_has_put_into_its_secret_fills_no_login_of_all_stacks() {
    String login = FILE.replace("# secret", LOGIN.formatted("file: login"));
    shop.files.put("login", "user:token");
    key.asAdministrator("shop", login);
    shop.files.remove(".env");
    shop.files.put("login", "user:other");
    assertThat(key.deploy(FILE.replace("# secret", "s: {file: login}"))).isEmpty();

    assertThat(keepAll(login)).contains("secrets.login", "give login yourself");
  }

  @Test
  void what_a_key_only_keeps_or_sends_again_stays_an_administrator_s() {
    String file =
        BINDS_DATA.replace("# secret", LOGIN.formatted("environment: PW"))
            + "configs: {c: {file: app.conf}}";
    shop.files.put(".env", "TOKEN=t\nBASE=/srv\nDATA=${BASE}/uploads\nPW=user:token");
    shop.files.put("app.conf", "a");
    key.asAdministrator("shop", file);
    shop.files.keySet().retainAll(List.of("app.conf"));

    assertThat(key.deploy(release(file).withKeep(allKept()))).isEmpty();
    assertThat(key.deploy(only(release(file).withKeep(allKept())))).isEmpty();
    assertThat(key.deploy(release(file.replace("${TOKEN}", "a")).withKeep(allKept()))).isEmpty();
    assertThat(key.deploy(only(release(file).withKeep(allKept())))).isEmpty();

    assertThat(keepAll(file.replace("1000", "1001"))).isEmpty();
  }

  @Test
  void a_release_cannot_fall_back_past_an_administrator_s_change() {
    shop.converge();
    String closed = FILE.replace("\"/srv/uploads:/uploads:ro\"", "");
    shop.submit(shop.command("shop", key.request(closed)));
    String next = closed.replace("app:1", "app:2");
    String rollsBack = "deploy: {update_config: {failure_action: rollback}, ";

    for (String file : List.of(next, closed.replace("deploy: {", rollsBack))) {
      assertThat(key.deploy(file)).contains("change of Mounts", "Try again when it has");
    }
    shop.converge();
    assertThat(key.deploy(next)).isEmpty();
  }

  @Test
  void a_key_chooses_no_other_files_or_profiles() {
    shop.files.put("dev.yaml", "services: {db: {command: go}}");

    assertThat(key.deploy(key.request(FILE).withCompose(List.of("compose.yaml", "dev.yaml"))))
        .contains("cannot change the choice");
    shop.files.put(".env", "TOKEN=a\nCOMPOSE_PROFILES=debug");
    assertThat(key.deploy(FILE)).contains("cannot change the choice");
  }

  @Test
  void a_kept_login_of_all_stacks_fills_no_other_secret() {
    String login = "login: {file: login, labels: {dev.waggle.registry: r.test}}";
    shop.files.put("login", "user:token");
    key.asAdministrator("shop", FILE.replace("# secret", login));
    shop.files.remove("login");
    List<Input> keep = List.of(new Input(Input.Kind.FILE, "login"));

    assertThat(key.deploy(key.request(FILE.replace("# secret", login)).withKeep(keep))).isEmpty();
    assertThat(
            key.deploy(
                key.request(with("secrets: [s]", "secret", "s: {file: login}")).withKeep(keep)))
        .contains("login is kept for shop_login");
  }

  @Test
  void a_kept_login_fills_no_other_secret_if_its_variable_has_a_second_value() {
    shop.files.put(".env", "TOKEN=t\nPW=user:token");
    key.asAdministrator("shop", FILE.replace("# secret", LOGIN.formatted("environment: PW")));
    shop.files.put(".env", "TOKEN=t");
    shop.files.put("sub/.env", "PW=other");
    shop.files.put("sub/compose.yaml", "secrets: {second: {environment: PW}}");
    String file =
        with("secrets: [leak]", "secret", "leak: {environment: PW}")
            + "include: [sub/compose.yaml]";

    assertThat(key.deploy(release(file, variable("PW")))).contains("PW is kept for shop_login");
  }

  @ParameterizedTest
  @ValueSource(strings = {"volumes: ['new_data:/d:ro']", "networks: [new_default]"})
  void a_later_stack_does_not_get_what_a_key_has_named_first(String keys) {
    addKey();
    assertThat(
            key.deploy(
                with(keys, "volume", "new_data: {}").replace("# network", "new_default: {}")))
        .isEmpty();

    assertThatThrownBy(() ->
            key.asAdministrator(
                "shop_new",
                "services: {db: {image: db, volumes: ['data:/d']}}\nvolumes: {data: {}}"))
        .hasMessageContaining("is of the stack shop, which has a key");
  }

  @Test
  void a_key_prunes_only_what_it_could_create_and_keeps_the_rules() {
    String onlyDb = "services: {db: {image: 'db:1', volumes: ['rows:/db']}}\nvolumes: {rows: {}}";

    assertThat(key.deploy(key.request(onlyDb).withPrune(true))).contains("cannot remove a service");
    assertThat(key.deploy(key.request(onlyDb)))
        .contains("cannot remove a service", "An administrator");
    assertThat(key.deploy(key.request(FILE).withDialect(Optional.of(Dialect.DOCKER))))
        .contains("--dialect");
  }

  @Test
  void a_key_protects_a_stack_of_an_old_version() {
    shop.isUnprotected = true;
    key.asAdministrator("shop", FILE);
    String volume = "a".repeat(64);
    Disks.report(shop.world, "shop_web", _ -> volume);
    String node = shop.world.nodesOf("shop_web").getFirst();
    String task = shop.world.running("shop_web").getFirst().id().value();
    shop.disks.fill(volume, node);
    List<DataReport.UsedMount> mounts = List.of(new DataReport.UsedMount(volume, "/v", true, true));
    shop.disks.containers.put(
        node, List.of(new DataReport.DataUser("c", true, task, "shop", "web", mounts)));

    assertThat(key.deploy(FILE)).isEmpty();
    assertThat(Labels.pins(shop.world.node(node).spec())).contains(volume);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volumes: ['/var/run/docker.sock:/s']",
        "volumes: ['/etc:/s:ro']",
        "volumes: ['/root/.ssh:/s']",
        "volumes: ['/opt/containerd:/s']",
        "volumes: ['/srv/shop:/s']",
        "volumes: ['/srv/shop/a:/a', '/srv/shop/a/b:/b']",
        "volumes: ['vol:/d:ro']",
        "privileged: true",
        "cap_add: [SYS_ADMIN]",
        "security_opt: ['seccomp:unconfined']",
        "network_mode: host"
      })
  void a_stack_whose_code_is_root_takes_no_code_from_a_key(String keys) {
    assertThat(StackReach.of(shop.stack()))
        .containsExactly(
            "shop_web: the site shop.test",
            "shop_web: the network web",
            "shop_web: the path /srv/uploads");
    shop.disks.oneEngine = true;
    String file = with(keys, "volume", "vol: {driver_opts: {type: none, o: bind, device: /etc}}");
    key.asAdministrator("shop", file);

    assertThat(key.deploy(file.replace("db:1", "db:2"))).contains("would be root", "shop_tool: ");
    assertThat(
            key.refusal(
                () -> key.runs.create(ShopKey.runName("shop_web"), json(ShopKey.run("shop_web")))))
        .contains("would be root");
  }

  @Test
  void a_key_stops_starts_and_runs_its_services() {
    byte[] all = json(new ServiceNames(List.of()));
    String run = ShopKey.runName("shop_web");

    assertThat(key.refusal(() -> key.stacks.stop("shop", all))).isEmpty();
    assertThat(key.refusal(() -> key.runs.create(run, json(ShopKey.run("shop_web"))))).isEmpty();
    assertThat(key.refusal(() -> key.runs.renew(run))).isEmpty();
    Command<?> remove = KeyScope.of(key.proposals).onRun(run, false, ServiceCommands.remove(run));
    assertThat(key.refusal(() -> key.proposals.submit(remove))).isEmpty();
    assertThat(key.refusal(() -> key.stacks.start("shop", all))).isEmpty();
    assertThat(key.refusal(() -> key.stacks.restart("shop", all))).isEmpty();
    assertThat(key.runFile(with("init: true", "none", ""), "shop_tool")).isEmpty();
  }

  @Test
  void a_key_has_only_its_own_runs() {
    String admins = ShopKey.runName("shop_db");
    shop.world.submit(
        OneOffCommands.create(admins, ShopKey.run("shop_db"), Optional.empty()).by("anna"));
    byte[] web = json(ShopKey.run("shop_web"));

    assertThat(key.refusal(() -> key.runs.create(admins, web))).contains("not found");
    assertThat(key.refusal(() -> key.runs.start(admins, "t"))).contains("not found");
    assertThat(key.refusal(() -> services().remove(admins))).contains("not found");
    assertThat(key.refusal(() -> services().remove("shop_db"))).contains("not found");
    assertThat(key.refusal(() -> key.runs.create("https_api", web))).contains("name of its run");
    assertThat(key.refusal(() -> key.runs.create("x", json(ShopKey.run("shop_old_db")))))
        .contains("not found");
    byte[] asRoot = json(ShopKey.run("shop_web").withUser(Optional.of("0")));
    assertThat(key.refusal(() -> key.runs.create(ShopKey.runName("shop_web"), asRoot)))
        .contains("cannot change User");
  }

  @Test
  void any_other_command_is_under_the_rule_too() {
    Command<?> foreign = ServiceCommands.remove("shop_old_db");

    assertThat(key.refusal(() -> key.proposals.submit(foreign))).contains("not of the key's stack");
  }

  @Test
  void a_key_reads_its_tasks_without_their_values_and_no_others() {
    TasksResource tasks = new TasksResource(key.proposals);
    String foreign = shop.world.tasks("shop_old_db").getFirst().key();

    assertThat(EngineJson.api().toJson(tasks.list("")))
        .contains("app:1")
        .doesNotContain("first-token", "private/db");
    assertThat(key.refusal(() -> tasks.inspect(foreign))).contains("not found");
  }

  private ServicesResource services() {
    return new ServicesResource(key.proposals, shop.registry);
  }
}
