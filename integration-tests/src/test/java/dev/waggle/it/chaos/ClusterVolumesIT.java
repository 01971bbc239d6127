package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.container.UnixHttp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cluster volumes through the stock {@code docker}, with {@code tools/csi_plugin.py} on three
 * hosts. The first host starts in a Docker swarm. Needs engine 23 or newer.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterVolumesIT {
  private static final String SECRET = "hush-of-the-storage";
  private static final String CREATE = "volume create --type mount -d ";
  private static final String LOG = "sh -c 'echo $WHO >>/d/log; sleep 9999'";
  @AutoClose private static OverlaySwarm swarm;
  @TempDir private static Path directory;
  private static Hosts hosts;
  private static Path storage;

  @BeforeAll
  static void start() throws IOException {
    hosts = Swarms.hosts("cs", "10.64.0");
    swarm = new OverlaySwarm(hosts);
    storage = directory.resolve("storage");
    Path plugin = directory.resolve("plugin");
    Command.of("tools/csi_plugin.py", plugin.toString(), storage.toString()).run().required();
    for (int host : OverlaySwarm.ALL) {
      swarm.engine(host).docker("plugin create dir " + plugin).required();
      swarm
          .engine(host)
          .docker("plugin set dir NODE=n%d ZONE=z%d".formatted(host, host))
          .required();
      swarm.engine(host).docker("plugin enable dir").required();
    }
    String secret = "secret create token " + Files.writeString(directory.resolve("secret"), SECRET);
    useDocker(secret);
    swarm.form("--dispatcher-heartbeat 5s", _ -> "");
    swarm.docker(secret);
  }

  private static void useDocker(String secret) {
    Client docker = swarm.engine(1);
    docker.docker("swarm init --advertise-addr " + hosts.address(1)).required();
    docker
        .docker(
            CREATE + "dir:latest --secret key=" + docker.docker(secret).required().strip() + " old")
        .required();
    docker
        .docker(
            "service create -d --no-resolve-image --name old -e WHO=ran "
                + mounting("old")
                + " traffic "
                + LOG)
        .required();
    soon(() -> assertThat(log("old")).hasContent("ran"));
    imports(
        "--from unix://" + hosts.engineSocket(1) + " --save " + directory.resolve("swarm.json"));
    docker.docker("service rm old").required();
    soon(() -> assertThat(storage.resolve("attached")).isEmptyDirectory());
    docker.docker("swarm leave --force").required();
    // Docker detaches a volume without unstaging it.
    swarm.on(1, "cd " + storage + " && rm -f breaches staged/*");
  }

  @AfterEach
  void no_call_was_out_of_order() throws IOException {
    Path breaches = storage.resolve("breaches");
    assertThat(Files.exists(breaches) ? Files.readString(breaches) : "").isEmpty();
  }

  @Test
  @Order(1)
  void the_answers_are_those_of_docker() throws IOException {
    soon(() ->
        assertThat(swarm.docker("node inspect self"))
            .contains("csicontroller", "MaxVolumesPerNode"));
    JsonNode[] first = {MissingNode.getInstance()};
    for (String line : Files.readAllLines(Path.of("src/test/resources/volumes/docker-28.jsonl"))) {
      JsonNode call = new ObjectMapper().readTree(line);
      String method = call.get("Method").asText();
      String path =
          call.get("Path")
              .asText()
              .replace("{id}", first[0].path("ID").asText())
              .replace("{version}", first[0].at("/Version/Index").asText());
      // A read may come before the plugin has answered.
      soon(() -> {
        UnixHttp.Answer answer =
            swarm
                .faults()
                .api(call.get("Worker").asBoolean() ? 2 : 1)
                .send(method, path, call.get("Body").isNull() ? "" : call.get("Body").toString());
        if (answer.status() != call.get("Status").asInt()
            || !general(answer.body()).equals(general(call.get("Answer").toString()))) {
          if (method.equals("GET")) {
            throw new AssertionError(answer + " for " + line);
          }
          throw new IllegalStateException(answer + " for " + line);
        }
        if (method.equals("GET") && first[0].isMissingNode()) {
          first[0] = answer.json().path("ClusterVolume");
        }
      });
    }
  }

  private static JsonNode general(String json) throws IOException {
    return new ObjectMapper()
        .readTree(
            json.isBlank()
                ? "null"
                : json.replaceAll("\"[a-z0-9]{25}\"", "\"id\"")
                    .replaceAll("\"Index\":\\d+", "\"Index\":0")
                    .replaceAll("\\d{4}-\\d\\d-\\d\\d([T ])[\\d:.]+", "day$1time"));
  }

  @Test
  @Order(2)
  void an_imported_service_finds_its_data() {
    String here = " --data-dir " + swarm.faults().nodes().dataDirectory(1);
    String from = "--from " + directory.resolve("swarm.json");
    assertThat(imports(from + " --apply" + here)).contains("Docker must have released");
    imports("--start --apply old" + here);
    soon(() -> assertThat(log("old")).hasContent("ran\nran"));
    assertThat(imports(from + here)).doesNotContainPattern("differs +volume");
    assertThat(swarm.client(1).docker("volume rm old").errors()).contains("volume is still in use");
    swarm.docker("volume update --availability drain old");
    awaitSaid("old", "attached to volume which is being drained");
    soon(() -> swarm.docker("volume rm old"));
    soon(() -> assertThat(log("old")).doesNotExist());
  }

  @Test
  @Order(3)
  void bad_volumes_say_why_and_heal_while_a_group_follows_its_topology() throws IOException {
    Map<String, String> faults =
        Map.of(
            "hang",
            "ControllerPublishVolume",
            "fail",
            "NodePublishVolume",
            "nonsense",
            "CreateVolume");
    for (String word : faults.keySet()) {
      Files.writeString(storage.resolve("faults/" + faults.get(word) + "." + word), word);
      swarm.docker(CREATE + "dir --secret key=token " + word);
      swarm.create(word, mounting(word), LOG);
    }
    swarm.docker(CREATE + "missing lost");
    swarm.docker(CREATE + "dir --group g --topology-required zone=z2 g1");
    swarm.docker(CREATE + "dir --group g --topology-required zone=z2 g2");
    swarm.docker("stack deploy --resolve-image never -c src/test/resources/volumes/stack.yml shop");
    swarm.awaitTasks("shop_reader", 2);
    assertThat(swarm.docker("service ps --format {{.Node}} shop_reader").lines())
        .containsOnly(hosts.name(2));
    assertThat(swarm.in(2, "shop_reader", "sh -c 'touch /d/x 2>&1 || true'")).contains("Read-only");
    assertThat(swarm.docker("volume ls --cluster")).contains("in use (1 node)", "pending creation");
    assertThat(swarm.docker("volume inspect lost")).contains("install and enable the CSI plugin");
    awaitSaid("fail", "NodePublishVolume: INTERNAL: the storage is broken");
    awaitSaid("nonsense", "no CSI message");
    awaitSaid("hang", "did not answer in time");
    swarm.on(1, "rm " + storage + "/faults/*");
    faults.keySet().forEach(word -> swarm.awaitTasks(word, 1));
    assertThat(Files.readString(storage.resolve("calls")))
        .containsPattern("NodePublishVolume .*" + hex("id-fail") + ".*" + hex(SECRET));
    assertThat(
            swarm.on(
                2,
                "grep -rlsF -D skip "
                    + SECRET
                    + " "
                    + hosts.directory(2).getParent()
                    + "/*/w/log "
                    + hosts.directory(2).getParent()
                    + "/*/w/agent || true"))
        .isEmpty();
    swarm.docker("volume rm lost");
    swarm.docker("volume rm --force fail");
    swarm.docker("service rm shop_reader hang fail nonsense");
    soon(() -> assertThat(storage.resolve("staged")).isEmptyDirectory());
    assertThat(log("fail")).exists();
  }

  @Test
  @Order(4)
  void a_volume_follows_its_task_and_waits_for_the_removal_of_a_dead_leader() throws IOException {
    swarm.docker("node update --label-add off=true " + hosts.name(3));
    swarm.docker("node promote " + hosts.name(2) + " " + hosts.name(3));
    swarm.docker(CREATE + "dir db");
    swarm.create("db", mounting("db") + " --constraint node.hostname==" + hosts.name(2), LOG);
    soon(() -> assertThat(log("db")).content().hasLineCount(1));
    swarm.docker(
        "service update -d --no-resolve-image --constraint-rm node.hostname==%1$s --constraint-add node.hostname!=%1$s --constraint-add node.labels.off!=true db"
            .formatted(hosts.name(2)));
    soon(() -> assertThat(log("db")).content().hasLineCount(2));
    soon(() ->
        assertThat(swarm.docker("node ls --format {{.ManagerStatus}}").lines())
            .containsExactlyInAnyOrder("Leader", "Reachable", "Reachable"));
    soon(() -> swarm.docker("node update --label-rm off " + hosts.name(3)));
    assertThat(swarm.hostOf("db")).isEqualTo(1);
    swarm.manageBy(swarm.faults().nodes().socket(2));
    swarm.faults().nodes().powerOff(1);
    awaitSaid("db", "may be in use on " + hosts.name(1) + ", which is down");
    assertThat(log("db")).content().hasLineCount(2);
    Files.delete(storage.resolve("staged/id-db@n1")); // the power cut removed its mounts
    soon(() -> swarm.docker("node demote " + hosts.name(1)));
    soon(() -> swarm.docker("node rm " + hosts.name(1)));
    soon(() -> assertThat(log("db")).content().hasLineCount(3).contains(hosts.name(3)));
    for (int manager : List.of(2, 3)) {
      Client client = swarm.client(manager);
      String name = "at" + manager;
      assertThat(client.docker(CREATE + "dir " + name).required()).contains(name);
      client.docker("volume create own").required();
      assertThat(client.docker("volume ls -q").required().lines()).contains("own", name);
      soon(() -> client.docker("volume update --availability pause " + name).required());
      client.docker("volume rm own " + name).required();
    }
  }

  private static String mounting(String volume) {
    return "--stop-grace-period 1s --mount type=cluster,dst=/d,src=" + volume;
  }

  private static Path log(String volume) {
    return storage.resolve("volumes/id-" + volume + "/log");
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void awaitSaid(String service, String error) {
    soon(() -> assertThat(swarm.docker("service ps --no-trunc " + service)).contains(error));
  }

  private static String imports(String words) {
    return swarm.on(
        1,
        "WAGGLE_HOME=%s %s import %s"
            .formatted(Swarms.present().node(), Swarms.present().script(), words));
  }
}
