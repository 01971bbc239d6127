package dev.waggle.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;

/** A small shop on a swarm, and a browser in which its administrator anna is signed in. */
final class Shop implements AutoCloseable {
  private static final String STACK = "\"Labels\":{\"com.docker.stack.namespace\":\"shop\"}";

  final UpSwarm swarm = new UpSwarm();
  final Browser browser;

  /** The sign-in link that {@code bin/waggle up} printed, not yet opened. */
  final String firstLink;

  Shop() throws IOException {
    boolean started = false;
    try {
      firstLink = swarm.up();
      browser = new Browser();
      started = true;
    } finally {
      if (!started) {
        swarm.close();
      }
    }
  }

  void signIn(String name, String role) {
    browser.open(swarm.link(1, name, role));
    browser.shows("#who", name);
  }

  /** Replaces the node's labels. */
  void label(String name, Map<String, String> labels) {
    JsonNode node = swarm.get("/nodes/" + name);
    labels.forEach(((ObjectNode) node.path("Spec")).putObject("Labels")::put);
    swarm.send(
        "POST",
        "/nodes/" + name + "/update?version=" + node.at("/Version/Index"),
        node.path("Spec").toString());
  }

  void deploy() {
    swarm.send(
        "POST",
        "/networks/create",
        "{\"Name\":\"shop_default\",\"Driver\":\"overlay\",%s}".formatted(STACK));
    String secret = store("secrets", "db-password", "first");
    store("configs", "nginx.conf", "worker_processes 2;\n");
    create(
        "web", "web:2.1", 3, "while :; do echo 'GET /cart 200'; sleep 5; done", "", reserving(256));
    create("api", "api:9", 4, "exec sleep 3600", "", reserving(128));
    // The process runtime does not support secrets, so db has no task.
    create(
        "db",
        "postgres:17",
        0,
        "exec sleep 3600",
        """
        ,"Secrets":[{"SecretID":"%s","SecretName":"db-password",
          "File":{"Name":"db-password","UID":"0","GID":"0","Mode":292}}]\
        """
            .formatted(secret),
        "");
    awaitRunning("web", 3);
    awaitRunning("api", 4);
  }

  /** A service that no node has the memory for. */
  void deployTooLarge() {
    create("search", "search:8", 2, "exec sleep 3600", "", reserving(1 << 20));
  }

  private static String reserving(long megabytes) {
    return ",\"Resources\":{\"Reservations\":{\"NanoCPUs\":50000000,\"MemoryBytes\":%d}}"
        .formatted(megabytes << 20);
  }

  /** Tasks that cost nothing, since no node meets their constraint. */
  void deployUnplaceable(String name, int replicas) {
    create(
        name,
        "many:1",
        replicas,
        "exec sleep 1",
        "",
        ",\"Placement\":{\"Constraints\":[\"node.labels.none==1\"]}");
  }

  private String store(String kind, String name, String content) {
    String data = Base64.getEncoder().encodeToString(content.getBytes(UTF_8));
    return swarm
        .send(
            "POST",
            "/" + kind + "/create",
            "{\"Name\":\"%s\",\"Data\":\"%s\",%s}".formatted(name, data, STACK))
        .path("ID")
        .asText();
  }

  /**
   * Creates a service. {@code container} and {@code task} are extra JSON members of those specs,
   * each with a leading comma.
   */
  void create(
      String name, String image, int replicas, String script, String container, String task) {
    swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"%s",%s,"Mode":{"Replicated":{"Replicas":%d}},
         "TaskTemplate":{"ContainerSpec":{"Image":"%s","Command":["sh","-c",%s],
          "Env":["PASSWORD=hunter2"]%s}%s}}\
        """
            .formatted(name, STACK, replicas, image, json(script), container, task));
  }

  static String json(String text) {
    return TextNode.valueOf(text).toString();
  }

  void scale(String service, int replicas) {
    swarm.send(
        "POST", "/waggle/v1/services/" + service + "/update", "{\"Replicas\":" + replicas + "}");
  }

  /** On a busy machine the removal of many tasks can time out, and take effect all the same. */
  void remove(String service) {
    AtomicInteger tries = new AtomicInteger();
    Browser.soon("the removal of " + service)
        .until(
            () -> swarm.api(1).send("DELETE", "/services/" + service, "").status(),
            status -> {
              assertThat(tries.getAndIncrement() == 0 && status == 404)
                  .as("no " + service)
                  .isFalse();
              return status == 200 || status == 404;
            });
  }

  JsonNode spec(String service) {
    return swarm.get("/services/" + service).path("Spec");
  }

  List<JsonNode> running(String service) {
    String id = swarm.get("/services/" + service).path("ID").asText();
    String filter = "%7B%22service%22:%5B%22" + id + "%22%5D%7D";
    return StreamSupport.stream(swarm.get("/tasks?filters=" + filter).spliterator(), false)
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .toList();
  }

  void awaitRunning(String service, int tasks) {
    Browser.soon(tasks + " tasks of " + service).until(() -> running(service).size() == tasks);
  }

  @Override
  public void close() {
    try {
      browser.close();
    } finally {
      swarm.close();
    }
  }
}
