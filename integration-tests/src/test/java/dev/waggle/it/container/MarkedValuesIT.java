package dev.waggle.it.container;

import static dev.waggle.it.container.MarkedSwarm.NEVER;
import static dev.waggle.it.container.MarkedSwarm.marked;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.container.RouteWalk.Caller;
import dev.waggle.it.engine.PrivateEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Searches all responses, history rows and logs for the canary values of {@link MarkedSwarm}. */
@Timeout(900)
class MarkedValuesIT {
  private static final int CONTEXT = 150;

  /** Docker's API, and Waggle's routes that have a task's raw error or a Compose file. */
  private static final Pattern WITH_SPECS =
      Pattern.compile(
          "/(services|tasks|configs|swarm|info|events|volumes|system/df|waggle/v1/tasks/\\{id}/explain|waggle/v1/services/\\{id}/compose|waggle/v1/stacks/\\{stack}/(export|changes/details|revisions/.+))(/.*)?");

  /** Output that must contain no canary. The next map may contain those for administrators. */
  private final Map<String, String> open = new LinkedHashMap<>();

  private final Map<String, String> forAdministrators = new LinkedHashMap<>();

  @Test
  void no_failure_shows_a_value_to_those_who_must_not_read_it() throws Exception {
    try (Socket deaf = new Socket();
        PrivateEngine engine = PrivateEngine.start(Files.createTempDirectory("wgm"));
        NodeProcess node = NodeProcess.withLocalNetworks(engine.socket(), database(deaf))) {
      engine.importBusybox(MarkedSwarm.IMAGE);
      MarkedSwarm swarm = new MarkedSwarm(node.api());
      swarm.refused(
          "/swarm/join",
          "{'ListenAddr':'0.0.0.0:2377','AdvertiseAddr':'127.0.0.1','RemoteAddrs':['%s'],'JoinToken':'SWMTKN-1-^token'}"
              .formatted(node.clusterAddress()));
      node.init();
      try {
        swarm.fail();
        swarm.refuse(node.clusterAddress());
        walk(node, swarm);
        operate(person("operator", node, swarm));
        readFiles(node);
      } finally {
        node.leave();
      }
      node.stop();
      readFiles(node);
      forAdministrators.putAll(swarm.refusals);

      List<String> leaks = new ArrayList<>(found(open, swarm.specMarks));
      leaks.addAll(found(open, swarm.neverMarks));
      leaks.addAll(found(forAdministrators, swarm.neverMarks));
      assertThat(leaks).isEmpty();
      assertThat(found(forAdministrators, swarm.specMarks)).as("the search").isNotEmpty();
      assertThat(open.get("file history/history.mv.db 0")).contains("templated secret");
    }
  }

  /** The socket holds the database's port and never listens, so each connection fails. */
  private static Map<String, String> database(Socket deaf) throws IOException {
    deaf.bind(new InetSocketAddress("127.0.0.1", 0));
    return Map.of(
        "WAGGLE_HISTORY_URL",
        "jdbc:postgresql://127.0.0.1:%d/waggle?sslpassword=%surl"
            .formatted(deaf.getLocalPort(), NEVER),
        "WAGGLE_HISTORY_USER",
        "waggle",
        "WAGGLE_HISTORY_PASSWORD",
        NEVER + "database");
  }

  private void walk(NodeProcess node, MarkedSwarm swarm) throws IOException {
    Caller root = new Caller(UnixDomainSocketAddress.of(node.socket()), "Host: docker\r\n");
    Caller viewer = person("viewer", node, swarm);
    await()
        .until(() -> viewer.send("GET", "/waggle/v1/history?limit=1000", "").contains("rollback"));
    RouteWalk walk = new RouteWalk(node.api());
    List<String> unanswered = new ArrayList<>();
    for (Map.Entry<String, List<String>> route : walk.targets(Instant.now()).entrySet()) {
      List<String> statuses = new ArrayList<>();
      for (String target : route.getValue()) {
        String answer = viewer.send("GET", target, "");
        open.put("viewer " + target, answer);
        statuses.add(answer.substring(9, 12));
        if (route.getKey().endsWith("/values/content")) {
          continue; // it exists to give an administrator the values
        }
        (WITH_SPECS.matcher(route.getKey()).matches() ? forAdministrators : open)
            .put("root " + target, root.send("GET", target, ""));
      }
      if (!statuses.contains("200") && !statuses.stream().allMatch("403"::equals)) {
        unanswered.add(route.getKey() + " " + statuses);
      }
    }
    assertThat(unanswered).as("routes of viewers that the walk does not reach").isEmpty();
    forAdministrators.put("root /info", root.send("GET", "/info", ""));
    for (String target : List.of("/metrics", "/health")) {
      open.put("root " + target, root.send("GET", target, ""));
    }
    for (String service : walk.ids("services")) {
      open.put(
          "status of " + service,
          node.api().get("/services/" + service).json().path("UpdateStatus").toString());
      for (String request :
          List.of(
              "{'Method':'DELETE','Path':'/services/%s'}",
              "{'Method':'POST','Path':'/waggle/v1/services/%s/update','Body':{'Force':true}}",
              "{'Method':'POST','Path':'/waggle/v1/services/%s/update','Body':{'Rollback':true}}")) {
        String plan = marked("{'Requests':[" + request.formatted(service) + "]}");
        open.put(plan, viewer.send("POST", "/waggle/v1/plan", plan));
      }
    }
    String lose = marked("{'Lose':['" + walk.ids("nodes").getFirst() + "']}");
    open.put(lose, viewer.send("POST", "/waggle/v1/what-if", lose));
    for (String path : walk.writes()) {
      String target = path.replaceAll("\\{\\w+}", "none");
      // These two take no body, and would be carried out.
      if (!target.endsWith("/leave") && !target.endsWith("/prune")) {
        String answer = root.send("POST", target, marked("{'Data':^json}"));
        forAdministrators.put("bad JSON for " + target, answer);
      }
    }
  }

  /** Responses to an operator's changes, even errors, must reveal no more than a viewer may see. */
  private void operate(Caller operator) throws IOException {
    for (String service : List.of("paused", "start")) {
      for (String change : List.of("{'Rollback':true}", "{'Force':true}", "{'Replicas':0}")) {
        String target = "/waggle/v1/services/" + service + "/update";
        open.put(target + change, operator.send("POST", target, marked(change)));
      }
    }
    assertThat(open.get("/waggle/v1/services/start/update{'Force':true}"))
        .startsWith("HTTP/1.1 200");
  }

  private static Caller person(String role, NodeProcess node, MarkedSwarm swarm)
      throws IOException {
    JsonNode link =
        node.api().post("/waggle/v1/console/links", marked("{'Role':'" + role + "'}")).json();
    URI page = URI.create(link.get("Link").asText());
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", page.getPort());
    String host = "Host: " + page.getAuthority() + "\r\n";
    String code = link.get("Code").asText();
    String opened =
        new Caller(address, host)
            .send("POST", "/waggle/v1/console/session", marked("{'Code':'" + code + "'}"));
    String cookie = group("(?i)set-cookie: ([^;]+)", opened);
    String key = group("\"Key\":\"([^\"]+)", opened);
    swarm.neverMarks.addAll(List.of(code, key, cookie.substring(cookie.indexOf('=') + 1)));
    return new Caller(address, host + "Cookie: " + cookie + "\r\nX-Waggle-Key: " + key + "\r\n");
  }

  private static String group(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as(text).isTrue();
    return found.group(1);
  }

  /** Skips the agent's files, which hold task specs so that it can run without a manager. */
  private void readFiles(NodeProcess node) throws IOException {
    int round = open.containsKey("output 0") ? 1 : 0;
    open.put("output " + round, node.printed());
    // A running node renames files while they are listed.
    await()
        .ignoreExceptionsMatching(
            e -> e instanceof IOException || e instanceof UncheckedIOException)
        .untilAsserted(() -> {
          try (Stream<Path> files = Files.walk(node.data())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
              String name = node.data().relativize(file).toString();
              if (name.matches("(log|history|raft|node)/.*")) {
                open.put("file " + name + " " + round, Files.readString(file, ISO_8859_1));
              }
            }
          }
        });
  }

  private static List<String> found(Map<String, String> texts, List<String> marks) {
    List<String> found = new ArrayList<>();
    texts.forEach((where, text) ->
        marks.stream()
            .mapToInt(text::indexOf)
            .filter(at -> at >= 0)
            .mapToObj(
                at -> text.substring(Math.max(0, at - CONTEXT), Math.min(text.length(), at + 40)))
            .forEach(around -> found.add("\n" + where + " => " + around)));
    return found;
  }
}
