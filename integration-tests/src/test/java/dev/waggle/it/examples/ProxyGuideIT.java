package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Types {@code docs/guides/proxy.md}. It begins with the proxy of 0.5. */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProxyGuideIT {
  private static final Manual GUIDE = new Manual("guides/proxy.md");
  private static final String SITE = "shop.example.com";
  private static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final String SETUP = ExampleSwarm.EXAMPLES + "/https/setup";
  private static final String CERT = ExampleSwarm.EXAMPLES + "/https/cert ";
  private static final String PROXIES = "docker service ps -q -f desired-state=running https_proxy";

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  @AutoClose private static NameServer zone;
  private static Path project;

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("micromamba", "curl", "openssl", "dnsmasq", "wg", "knotd");
    WaggleSwarm nodes = Swarms.ofWaggle(Swarms.hosts("prox", "10.55.123"));
    nodes.beforeLaunch(host -> {
      Pebble.useNameServer(nodes.hosts(), host);
      return Map.of();
    });
    example = new ExampleSwarm(FaultSwarm.of(nodes, 1, 0));
    example.loadHttps();
    ca = Pebble.start(example.hosts(), directory, Duration.ofDays(45));
    zone = NameServer.start(example.hosts(), directory);
    for (String name : List.of("shop", "www.shop", "old", "box", "rpc", "pay")) {
      ca.point(name + ".example.com", 1);
    }
    project = Files.createDirectory(example.hosts().srv(1).resolve("shop"));
    Files.copy(
        Path.of("src/test/resources/examples/proxy-shop.yaml"), project.resolve("compose.yaml"));
    run("git -C %s/.. archive e96d416 examples/https | tar -x".formatted(ExampleSwarm.EXAMPLES));
    run("cp %s/root.crt trusted.pem".formatted(ca.directory()));
    run(certificate("appliance", "appliance", "") + "; cat appliance.key >>appliance.pem");
  }

  @Test
  @Order(1)
  void setup_names_the_program_that_has_a_port() {
    run("setsid -f sh -c 'echo $$ >pid; exec busybox httpd -f' >/dev/null 2>&1");
    String setup = ca.setup("me@shop.test");

    assertThat(run(1, setup))
        .contains("prox1: ", "port 80/tcp is used by another program", "stop busybox")
        .doesNotContain("is ready");

    run("kill $(cat pid); docker stack rm --detach=false https");
  }

  @Test
  @Order(2)
  void the_proxy_of_0_5_upgrades_with_its_certificates_and_loses_no_request() {
    run(ca.setup("me@shop.test").replace(SETUP, "examples/https/setup") + "; " + DEPLOY);
    String before = eventually(SITE).until(() -> ca.visit(SITE, 1), one -> one.ok()).output();
    assertThat(run(1, CERT + "ls")).contains("too old");

    try (Visitors visitors = new Visitors(ca, SITE, List.of(1))) {
      assertThat(run(SETUP)).contains("~ service https_proxy", "is ready").doesNotContain("warn");
      visitors.assertAllServed("the upgrade");
    }

    assertThat(ca.visit(SITE, 1).output()).isEqualTo(before);
  }

  @Test
  @Order(3)
  void redirects() throws IOException {
    List<String> lines = deploy("## Redirect www, or an old domain");
    await(lines.get(0), "location: https://shop.example.com/cart?item=7");
    await(lines.get(1), "location: https://shop.example.com/");
  }

  @Test
  @Order(4)
  void a_password() throws IOException {
    run(GUIDE.block("## Ask for a password", "echo"));
    List<String> lines = deploy("## Ask for a password");
    await(lines.get(0), "401 Unauthorized");
    await(lines.get(1), "Shop");
  }

  @Test
  @Order(5)
  void an_allow_list_behind_a_cdn() throws IOException {
    String curl = deploy("## Allow only some addresses").getFirst();
    await(curl + " -H 'X-Forwarded-For: 192.0.2.9'", "Forbidden");

    run("TRUSTED_IPS=0.0.0.0/1,128.0.0.0/1 " + SETUP);

    await(curl + " -H 'X-Forwarded-For: 203.0.113.1, 192.0.2.9'", "Shop");
    await(curl + " -H 'X-Forwarded-For: 192.0.2.9, 203.0.113.1'", "Forbidden");
    await(curl, "Forbidden");
  }

  @Test
  @Order(6)
  void a_long_request_outlasts_a_release() throws IOException {
    String curl = deploy("## Allow long requests").getFirst();
    CompletableFuture<String> page = Background.supply(() -> run(curl));
    await("waggle stack exec -T web ps", "sleep 70");

    run("RELEASE=2 " + DEPLOY);

    assertThat(page.join()).isEqualTo("Shop");
  }

  @Test
  @Order(7)
  void a_release_behind_a_maintenance_page() throws IOException {
    String heading = "## Show a maintenance page";
    Files.writeString(project.resolve("pause.yaml"), GUIDE.block(heading, "services:"));
    List<String> lines = GUIDE.commands(heading);

    run(lines.get(0).replace("waggle stack deploy", DEPLOY));
    await(lines.get(1), "Back at noon");
    assertThat(run("RELEASE=3 " + DEPLOY + " --rollback-on-failure")).contains("not checked");
    run(lines.get(2));
    await(lines.get(3), "Shop");
  }

  @Test
  @Order(8)
  void containers_with_https_and_grpc() throws IOException {
    example.load(List.of(1), "postgres:18-trixie");
    run("echo COMPOSE_PROFILES=others >>.env");
    List<String> lines = deploy("## Reach a container by HTTPS or gRPC");
    await(lines.get(0), "Appliance");
    String client =
        "waggle stack exec -T -e ETCDCTL_CACERT=/dev/stdin etcd %s <trusted.pem || true";
    await(client.formatted(lines.get(1)), "OK");

    String stream = "etcdctl --endpoints https://rpc.example.com:443 watch --rev 1 honey";
    await(client.formatted("timeout 5 " + stream), "PUT");
    run("sed -i /COMPOSE_PROFILES/d .env; docker service rm shop_appliance shop_etcd");
  }

  @Test
  @Order(9)
  void a_wildcard_and_a_name_that_the_ca_cannot_reach() throws IOException {
    String heading = "## A certificate for each subdomain";
    List<String> lines = deploy(heading);
    await("docker service logs https_certs", "*.shop.example.com: a wildcard needs the DNS");
    assertThat(run(1, "echo A=b >dns.env; " + lines.get(0))).contains("DNSUPDATE_NAMESERVER");
    assertThat(run(SETUP)).as("refused settings are not kept").contains("is ready");
    Files.writeString(
        project.resolve("dns.env"),
        GUIDE
            .block(heading, "DNSUPDATE")
            .replace(":53", ":" + NameServer.PORT)
            .replace("...", "'" + NameServer.SECRET + "'")
            .replace("\n", "\r\n"));

    assertThat(run(lines.get(0))).contains("is ready").doesNotContain(NameServer.SECRET);

    await(lines.get(1), "Shop");
    deploySites("intranet.example.com:8000");
    eventually("intranet").until(() -> ca.visit("intranet.example.com", 1).ok());
  }

  @Test
  @Order(10)
  void an_own_certificate_is_checked_served_replaced_and_removed() throws IOException {
    deploySites("pay.example.com:8000, shop.example.com:8000");
    eventually("the CA's").until(() -> ca.visit("pay.example.com", 1).ok());
    run(certificate("root", "root", "") + "; " + certificate("middle", "middle", "root"));
    String issue =
        certificate("leaf", "pay.example.com", "middle")
            + "; cat leaf.pem middle.pem >chain.pem; cp leaf.key key.pem; ";
    String add = CERT + "add pay.example.com ";
    assertThat(run(1, issue + add + "chain.pem root.key root.pem")).contains("is not the key");
    assertThat(run(1, add + "leaf.pem key.pem root.pem")).contains("append the intermediates");
    assertThat(run(1, CERT + "add a.test chain.pem key.pem root.pem")).contains("not for a.test");
    List<String> lines = GUIDE.commands("## Use a certificate of your own");
    String curl = "curl -fsS --cacert root.pem -w '%{certs}' https://pay.example.com/";

    run("SSL_CERT_FILE=root.pem " + lines.get(0));
    String first = run(curl);
    run(issue + add + "chain.pem key.pem root.pem");

    assertThat(run(curl)).contains("rsaEncryption").isNotEqualTo(first);
    assertThat(run(lines.get(1))).hasLineCount(1).contains("for pay.example.com");
    String end = run("date +%s -d \"$(openssl x509 -noout -enddate -in leaf.pem | cut -d= -f2)\"");
    await("waggle stack exec --stack https -T certs cat /tmp/metrics || true", "\"} " + end);
    run(lines.get(2));
    eventually("the CA's again").until(() -> ca.visit("pay.example.com", 1).ok());
  }

  @Test
  @Order(11)
  void settings_are_kept_and_a_wrong_one_loses_no_request() throws IOException {
    List<String> lines = GUIDE.commands("## See who has requested what");
    try (Visitors visitors = new Visitors(ca, SITE, List.of(1))) {
      run(lines.get(0) + "; " + lines.get(1));
      await(lines.get(2), "GET /?item=7");
      example.engine(1).run("docker tag traefik:v3.7.20 own:1");
      run("TRAEFIK_IMAGE=own:1 " + GUIDE.commands("## Change Traefik itself").getFirst());
      String proxies = run(PROXIES);

      assertThat(run(1, "TRAEFIK_ARGS=--nonsense " + SETUP)).doesNotContain("is ready");
      run(SETUP);

      assertThat(run(PROXIES)).isEqualTo(proxies);
      visitors.assertAllServed("the changes");
    }
    await(lines.get(1) + "; " + lines.get(2), "\"RequestHost\":\"shop.example.com\"");
    assertThat(run("docker service ls")).contains("own:1");
  }

  @Test
  @Order(12)
  void setup_says_what_it_takes_from_a_copy() {
    example.engine(1).run("docker tag traefik:v3.7.20 traefik:v3.99");
    run("rm -r examples; cp -r " + ExampleSwarm.EXAMPLES + "/https copy");
    run("sed -i 's/traefik:v[0-9.]*/traefik:v3.99/; s/readtimeout=1h/readtimeout=9h/' copy/*.yaml");
    assertThat(run("TRAEFIK_IMAGE=off copy/setup </dev/null")).contains("is ready");
    String proxies = run(PROXIES);

    assertThat(run(1, "echo n | script -qec " + SETUP + " /dev/null"))
        .contains("loses the image traefik:v3.99", "readtimeout=9h", "Nothing was changed");

    assertThat(run(PROXIES)).isEqualTo(proxies);
    assertThat(run(SETUP + " </dev/null")).contains("readtimeout=9h. To keep it", "is ready");
  }

  /** Returns a command that writes FILE.pem and FILE.key. Without an issuer it is self-signed. */
  private static String certificate(String file, String name, String issuer) {
    return "openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=%s -addext subjectAltName=DNS:%1$s -keyout %s.key -out %2$s.pem %s 2>/dev/null"
        .formatted(
            name, file, issuer.isEmpty() ? "" : "-CA %s.pem -CAkey %1$s.key".formatted(issuer));
  }

  /** Deploys the section's block, and returns its commands. */
  private static List<String> deploy(String heading) throws IOException {
    Files.writeString(project.resolve("compose.override.yaml"), GUIDE.block(heading, "services:"));
    run(DEPLOY);
    return GUIDE.commands(heading);
  }

  private static void deploySites(String sites) throws IOException {
    Files.writeString(
        project.resolve("compose.override.yaml"),
        "services: {web: {x-waggle-site: [" + sites + "]}}");
    run(DEPLOY);
  }

  private static void await(String line, String words) {
    example.node(1).await(inProject(line + " || true"), words);
  }

  private static String run(String line) {
    return run(0, line);
  }

  private static String run(int exit, String line) {
    return example.node(1).run(exit, inProject(line));
  }

  private static String inProject(String line) {
    return "cd /srv/shop; export CURL_CA_BUNDLE=trusted.pem no_proxy='*'; " + line;
  }
}
