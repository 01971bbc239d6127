package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests DNS and API sockets of containers and plugins. Machine 2 is the nameserver. */
@Timeout(600)
class NamesAndSocketsIT {
  private static final String CREATE =
      "docker service create -d --no-resolve-image --stop-grace-period 0s ";
  private static final String OUTSIDE = "10.66.0.2";

  /** This lookup times out sooner than the engine does on an unresponsive nameserver. */
  private static final String QUICK_LOOKUP = " timeout 3 nslookup -type=a outside.test.";

  @AutoClose private static FaultSwarm swarm;
  private static Hosts hosts;

  @BeforeAll
  static void start() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("python3", "jq");
    hosts = Swarms.hosts("nams", "10.66.0");
    swarm = FaultSwarm.unformed(hosts);
    hosts.upWithOutside(1);
    on(2, "for n in 6 7 8; do ip address add 10.66.0.$n/24 dev eth0; done");
    serveNames(OUTSIDE);
    swarm.nodes().launch(1);
    swarm.nodes().awaitAnswer(1);
    sh("docker swarm init; docker network create own");
    sh("for n in one two; do docker network create -d overlay --attachable $n; done");
  }

  @AfterEach
  void remove_all_containers() {
    sh("docker service ls -q | xargs -r docker service rm");
    soon(() -> assertThat(sh("docker ps -aq | xargs -r docker rm -f")).isEmpty());
  }

  @Test
  void a_host_name_hides_no_service_from_a_tasks_first_lookup() {
    sh(CREATE + "--name db --network one traffic sleep 999");
    String vip =
        sh("docker service inspect -f '{{(index .Endpoint.VirtualIPs 0).Addr}}' db")
            .replaceFirst("/.*", "");
    sh(CREATE + "--name far --hostname db --network two -p 81:80 traffic sleep 999");
    container("far");
    findsFirst("over-ingress", "-p 82:80", vip);

    sh("docker run -d --network one --network-alias db traffic sleep 999");
    findsFirst("beside", "", vip);
  }

  private static void findsFirst(String service, String options, String vip) {
    sh(
        CREATE
            + "--name %s --network one %s traffic sh -c 'ping -c1 db; sleep 999'"
                .formatted(service, options));
    String task = container(service);
    soon(() -> assertThat(sh("docker logs " + task + " 2>&1")).isNotEmpty());
    assertThat(sh("docker logs " + task + " 2>&1")).contains("(" + vip + ")");
    soon(() ->
        assertThat(sh("docker exec " + task + " grep -v '^#' /etc/hosts"))
            .doesNotContain("\tdb\t"));
    assertThat(sh("docker exec " + task + " nslookup -type=a db.")).endsWith(vip);
  }

  @Test
  void three_nameservers_are_queried_in_their_order() {
    String options = "--network one --dns 10.66.0.7 --dns 10.66.0.8 --dns " + OUTSIDE;
    sh(CREATE + "--name three " + options + " traffic sleep 999");
    String task = container("three");
    String lookup = " nslookup -type=a outside.test.";

    assertThat(sh("docker exec " + task + lookup)).endsWith(OUTSIDE);
    sh("docker create --name app " + options + " traffic" + lookup);
    assertThat(sh("docker network connect own app; docker start -a app")).endsWith(OUTSIDE);
    assertThat(sh("docker inspect -f '{{.HostConfig.Dns}}' " + task))
        .isEqualTo("[10.66.0.7 10.66.0.8 10.66.0.2]");
    for (String earlier : List.of("10.66.0.8", "10.66.0.7")) {
      serveNames(earlier);
      assertThat(sh("docker exec " + task + lookup)).endsWith(earlier);
    }
  }

  @Test
  void a_disconnected_container_does_not_wait_for_its_former_gateway() {
    // As on a real host, a packet for that address leaves and gets no answer.
    on(2, "sysctl -qw net.ipv4.ip_forward=0");
    on(1, "ip route replace default via " + OUTSIDE);
    sh(CREATE + "--name web --replicas 0 --network one --network two traffic");
    sh("docker run -d --name app --network one traffic sleep 999; docker network connect two app");
    String findsBoth = "docker exec app" + QUICK_LOOKUP + "; docker exec app nslookup -type=a web.";

    sh("docker network disconnect one app; " + findsBoth);
    sh(
        "docker network connect own app; docker network disconnect two app; docker exec app"
            + QUICK_LOOKUP);
    sh("docker network connect one app; " + findsBoth);
    sh("docker network disconnect one app; docker service rm web");
    sh(
        "docker run -d --name three --network one --dns 10.66.0.6 --dns "
            + OUTSIDE
            + " --dns 10.66.0.6 traffic sleep 999");
    sh(
        "docker network connect own three; docker network disconnect one three; docker exec three"
            + QUICK_LOOKUP);
    Client engine = new Client(hosts.engineSocket(1));
    soon(() -> assertThat(engine.docker("network ls").required()).doesNotContain("two"));
    sh(
        "docker restart -t 0 app; docker network rm one; docker network create -d overlay --attachable one");
    soon(() -> assertThat(on(1, "nft list tables")).doesNotContain("waggle"));

    soon(() -> sh("docker exec app" + QUICK_LOOKUP));
    soon(() -> sh("docker exec three" + QUICK_LOOKUP));
    sh(
        "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' three) sh -c 'nft list table ip waggle_left | nft -f -'");
    sh("docker network connect one app; docker exec app" + QUICK_LOOKUP);
  }

  @Test
  void a_tool_finds_the_socket_among_its_mounts_and_passes_it_on() {
    sh(
        CREATE
            + "--name tool --mount type=bind,dst=/var/run/docker.sock,src="
            + hosts.engineSocket(1)
            + " traffic sleep 999");
    String sourceOf =
        "docker inspect -f '{{range .Mounts}}{{if eq .Destination \"/var/run/docker.sock\"}}{{.Source}}{{end}}{{end}}' ";

    String source = sh(sourceOf + container("tool"));

    assertThat(source).isEqualTo(hosts.engineSocket(1).toString());
    assertThat(
            sh(
                "docker run --name helper -v "
                    + source
                    + ":/var/run/docker.sock traffic readlink /var/run/docker.sock"))
        .isEqualTo("/run/waggle/sock");
    assertThat(sh(sourceOf + "helper")).isEqualTo(source);
  }

  @Test
  void the_manuals_remedy_gives_a_secret_plugin_the_swarm(@TempDir Path directory)
      throws IOException {
    String manual =
        Files.readString(
            Path.of(System.getProperty("waggle.root"), "docs/reference/differences.md"));
    String remedy =
        manual
            .substring(manual.indexOf("    name=vault"))
            .split("\n\n", 2)[0]
            .replace("/var/lib/waggle", swarm.nodes().dataDirectory(1).toString());
    try {
      sh(
          """
          tools/secret-plugin %1$s/old; cd %1$s
          jq '.mounts += [{source: "%2$s", destination: "/var/run/docker.sock", type: "bind", options: ["rbind"]}]
            | .env = [{name: "TOKEN", settable: ["value"]}]' old/config.json >new.json
          mv new.json old/config.json
          docker plugin create vault old; docker plugin set vault 'TOKEN=a=b c'; docker plugin enable vault
          docker secret create -d vault -l mode=swarm state
          """
              .formatted(directory, hosts.engineSocket(1)));
      assertThat(askPlugin("before")).contains("503");
      assertThat(sh("docker info 2>&1")).contains("cannot rotate secrets");

      sh("cd " + directory + "\n" + remedy);
      swarm.nodes().end(1, "TERM");
      swarm.nodes().launch(1);
      soon(() -> sh("docker node ls"));

      assertThat(askPlugin("after")).contains("200");
      assertThat(sh("docker info 2>&1")).doesNotContain("cannot rotate secrets");
      assertThat(sh("docker plugin inspect -f '{{.Settings.Env}}' vault")).contains("TOKEN=a=b c");
    } finally {
      // The plugin's socket directory is outside the test host's directory.
      new Client(hosts.engineSocket(1)).docker("plugin rm -f vault");
    }
  }

  private static String askPlugin(String service) {
    sh(CREATE + "--name " + service + " --secret state traffic sleep 999");
    return sh("docker exec " + container(service) + " cat /run/secrets/state");
  }

  /** Starts a nameserver that resolves outside.test to its own address. */
  private static void serveNames(String address) {
    on(
        2,
        "dnsmasq --conf-file=/dev/null --pid-file= --no-resolv --local=/#/ --bind-interfaces --listen-address=%1$s --host-record=outside.test,%1$s"
            .formatted(address));
  }

  private static String container(String service) {
    String list = "docker ps -q -f label=com.docker.swarm.service.name=" + service;
    soon(() -> assertThat(sh(list)).isNotEmpty());
    return sh(list);
  }

  private static String sh(String script) {
    return new Client(swarm.nodes().socket(1)).shell("set -e; " + script).required().strip();
  }

  private static String on(int host, String line) {
    return new Command(hosts.on(host, List.of("sh", "-c", line)), hosts.environment())
        .run()
        .required();
  }
}
