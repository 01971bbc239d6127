package dev.waggle.manager.adapter.gate.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients and engines of different versions, with a gate between them. JSON has ' for ". */
@Timeout(60)
class EngineTranslationTest {
  private static final String UNUSED_VOLUMES = "GET /volumes?filters={'dangling':['true']}";
  private static final String TWO_NETWORKS =
      "{'HostConfig':{'NetworkMode':'b'},'NetworkingConfig':{'EndpointsConfig':{'a':{'Aliases':['x']},'b':{'MacAddress':'m'}}}}";

  private final List<String> heard = new CopyOnWriteArrayList<>();

  /** Status and body by method and target; all else is 200. */
  private final Map<String, String> answers = new ConcurrentHashMap<>();

  private TestNode node;

  @BeforeEach
  void make() throws IOException {
    node = new TestNode();
    node.engine.script((head, wire) -> {
      String call = QueryStringDecoder.decodeComponent(head.substring(0, head.indexOf(" HTTP/")));
      String body = new String(wire.in.readNBytes(FakeEngine.contentLength(head)), UTF_8);
      heard.add((call + " " + body).strip().replace('"', '\''));
      String answer = answers.getOrDefault(call.replace('"', '\''), "200{}").replace('\'', '"');
      wire.send(
          "HTTP/1.1 "
              + answer.substring(0, 3)
              + " X\r\nApi-Version: 1.41\r\nContent-Length: "
              + (answer.length() - 3)
              + "\r\n\r\n"
              + answer.substring(3));
      return true;
    });
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private String ask(String call, String body) throws IOException {
    if (!Files.exists(node.socket())) {
      node.openLocal();
    }
    String[] words = call.replace("'", "%22").split(" ", 2);
    try (Wire wire = node.connect()) {
      Answer answer =
          wire.request(
                  words[0],
                  words[1],
                  "Content-Length: "
                      + body.length()
                      + (body.isEmpty() ? "" : "\r\nContent-Type: application/json"))
              .send(body.replace('\'', '"'))
              .answer();
      assertThat(answer.header("api-version")).isEqualTo(ApiVersion.HIGHEST.text());
      return answer.status() + " " + answer.text().strip().replace('"', '\'');
    }
  }

  @Test
  void an_older_engine_hears_what_the_client_means() throws IOException {
    ask("GET /v1.52/containers/json?all=1", "");
    ask("GET /v1.52/events", "");
    ask("POST /v1.44/networks/create", "{'Name':'n'}");
    ask("POST /v1.48/build/prune?reserved-space=5&max-used-space=0", "");
    ask("POST /v1.42/volumes/prune?filters={'all':{'true':true},'label':['a']}", "");
    ask("POST /v1.41/volumes/prune", "");
    ask("POST /v1.52/containers/create", "{ 'Healthcheck':{'StartInterval':5}}");
    assertThat(heard)
        .containsSubsequence(
            "GET /v1.41/containers/json?all=1",
            "GET /v1.41/events",
            "POST /v1.41/networks/create {'Name':'n','CheckDuplicate':true}",
            "POST /v1.41/build/prune?reserved-space=5&max-used-space=0&keep-storage=5",
            "POST /v1.41/volumes/prune?filters={'label':['a']}",
            "POST /v1.41/volumes/prune",
            "POST /v1.41/containers/create { 'Healthcheck':{'StartInterval':5}}");
  }

  @Test
  void an_engine_without_old_versions_serves_old_clients() throws IOException {
    node.engine.apiVersion("1.52");
    answers.put("GET /version", "200{'MinAPIVersion':'1.44'}");
    answers.put("GET /networks", "200[]");
    ask("GET /v1.24/events", "");
    ask("POST /v1.41/volumes/prune", "");
    ask("POST /v1.43/volumes/prune", "");
    ask("POST /v1.25/networks/prune", "");
    assertThat(heard)
        .contains(
            "GET /v1.44/events",
            "POST /v1.44/volumes/prune?filters={'all':['true']}",
            "POST /v1.44/volumes/prune")
        .anyMatch(call -> call.startsWith("POST /v1.44/networks/prune"));
  }

  @Test
  void what_the_engine_would_get_wrong_does_not_reach_it() throws IOException {
    assertThat(ask("DELETE /v1.50/images/a/b?platforms=x", ""))
        .startsWith("400")
        .contains("platforms requires API version 1.50, but this host's engine has 1.41");
    assertThat(
            ask(
                "POST /v1.45/containers/create",
                "{'HostConfig':{'Mounts':[{},{'VolumeOptions':{'Subpath':'s'}}]}}"))
        .contains("HostConfig.Mounts.VolumeOptions.Subpath requires");

    for (String filters :
        List.of("{", "%zz", "{'all':['maybe']}", "{'until':['1h']}", "{'a':['b']}")) {
      assertThat(ask("POST /v1.42/volumes/prune?filters=" + filters, "")).startsWith("400");
    }
    assertThat(ask("GET /v1.52/system/df?type=x", "")).contains("unknown object type: x");
    assertThat(ask("GET /v1.99/images/json", ""))
        .contains("too new. Maximum supported API version is " + ApiVersion.HIGHEST);
    assertThat(heard).isEmpty();
  }

  @Test
  void a_prune_of_unused_volumes_spares_named_and_labelled_ones() throws IOException {
    String free = "a".repeat(64);
    answers.put("GET /system/df", "200{'Volumes':[" + volume(free, 0, "") + "]}");
    answers.put(
        UNUSED_VOLUMES,
        "200{'Volumes':["
            + String.join(
                ",",
                volume("data", 0, ""),
                volume("d".repeat(64), 0, "'com.docker.compose.volume':'d'"),
                volume(free, 0, ""),
                volume("c".repeat(64), 0, "'keep':''"))
            + "]}");
    answers.put("DELETE /volumes/" + free, "204");
    assertThat(ask("POST /v1.42/volumes/prune?filters={'label!':['keep','other']}", ""))
        .contains("'VolumesDeleted':['" + free + "']", "'SpaceReclaimed':7");
    assertThat(heard).containsExactly(UNUSED_VOLUMES, "GET /system/df", "DELETE /volumes/" + free);
  }

  @Test
  void a_prune_does_not_depend_on_the_sizes() throws IOException {
    assertThat(ask("POST /v1.42/volumes/prune", "")).contains("'VolumesDeleted':[]");
    assertThat(heard).containsExactly(UNUSED_VOLUMES);

    String free = "a".repeat(64);
    answers.put(UNUSED_VOLUMES, "200{'Volumes':[" + volume(free, 0, "") + "]}");
    answers.put("GET /system/df", "500{'message':'a disk usage operation is already running'}");
    answers.put("DELETE /volumes/" + free, "204");
    assertThat(ask("POST /v1.42/volumes/prune", "")).contains(free, "'SpaceReclaimed':0");
  }

  @Test
  void a_mac_address_that_was_copied_from_another_container_is_not_pinned() throws IOException {
    String copied =
        "{'NetworkingConfig':{'EndpointsConfig':{'a':{'EndpointID':'e','MacAddress':'m'}}}}";
    ask("POST /v1.44/containers/create", copied);
    assertThat(heard).containsExactly("POST /v1.41/containers/create " + copied);
  }

  private static String volume(String name, int users, String labels) {
    return "{'Name':'%s','Driver':'local','Labels':{%s},'UsageData':{'RefCount':%d,'Size':7}}"
        .formatted(name, labels, users);
  }

  @Test
  void disk_usage_has_the_form_of_the_clients_version() throws IOException {
    String lists =
        "200{'LayersSize':9,'BuilderSize':4,'Images':[{'Size':5,'SharedSize':2}],'Volumes':["
            + volume("a", 0, "")
            + ","
            + volume("b", 1, "")
            + "]}";
    answers.put("GET /v1.41/system/df", lists);
    answers.put("GET /v1.41/system/df?type=image&verbose=1", lists);
    assertThat(ask("GET /v1.51/system/df", ""))
        .contains("'Images':[{", "'BuilderSize':4")
        .doesNotContain("ImageUsage");
    assertThat(ask("GET /v1.52/system/df", "")).contains("'Images':[{", "ImageUsage");
    assertThat(ask("GET /v1.53/system/df", ""))
        .contains("'VolumeUsage':{'ActiveCount':1,'TotalCount':2,'Reclaimable':7,'TotalSize':14}")
        .contains("'Images':[{");
    assertThat(ask("GET /v1.52/system/df?type=image&verbose=1", ""))
        .isEqualTo(
            "200 {'ImageUsage':{'ActiveCount':0,'TotalCount':1,'Reclaimable':3,'TotalSize':9,'Items':[{'Size':5,'SharedSize':2}]}}");
  }

  @Test
  void build_cache_that_is_shared_is_not_counted() throws IOException {
    answers.put("GET /v1.41/system/df", "200{'BuildCache':[{'Size':5,'Shared':true},{'Size':3}]}");
    assertThat(ask("GET /v1.52/system/df", ""))
        .contains("'BuildCacheUsage':{'ActiveCount':0,'TotalCount':2,'Reclaimable':3,");
  }

  @Test
  void further_networks_are_connected_or_the_container_is_removed() throws IOException {
    answers.put("POST /v1.41/containers/create", "201{'Id':'c'}");
    assertThat(ask("POST /v1.44/containers/create", TWO_NETWORKS)).isEqualTo("201 {'Id':'c'}");
    assertThat(heard).hasSize(2);
    assertThat(heard.get(0)).endsWith("{'b':{'MacAddress':'m'}}},'MacAddress':'m'}");
    assertThat(heard.get(1))
        .contains("/networks/a/connect", "'Container':'c'", "{'Aliases':['x']}");

    answers.put("POST /networks/a/connect", "404{'message':'gone'}");
    assertThat(ask("POST /v1.44/containers/create", TWO_NETWORKS))
        .isEqualTo("400 {'message':'gone'}");
    assertThat(heard).endsWith("DELETE /containers/c?force=1&v=1");
  }

  @Test
  void a_service_on_a_network_of_the_host_is_forbidden() throws IOException {
    node.server.on(
        "/services/create",
        exchange -> {
          exchange.getResponseHeaders().set(Headers.MISSING_NETWORK, "br");
          FakeServer.answer(exchange, 500, "{}");
        });
    answers.put("GET /networks", "200[]");
    assertThat(ask("POST /services/create", "{}"))
        .isEqualTo("500 {'message':'network br not found'}");
    answers.put("GET /networks", "200[{'Name':'br','Id':'1'}]");
    assertThat(ask("POST /services/create", "{}"))
        .startsWith("403 {'message':'The network br cannot be used with services.");
  }

  @Test
  void beside_an_older_engine_networks_at_the_top_of_a_service_still_count() throws IOException {
    for (String path : List.of("/v1.56/services/create", "/services/s/update")) {
      node.server.on(
          path,
          exchange -> {
            exchange.getResponseHeaders().set("Api-Version", ApiVersion.HIGHEST.text());
            FakeServer.answer(
                exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          });
      assertThat(ask("POST " + path, "{'TaskTemplate':{},'Networks':[{'Target':'a'}],'X':1.50}"))
          .isEqualTo("200 {'TaskTemplate':{'Networks':[{'Target':'a'}]},'X':1.50}");
      String both = "{'TaskTemplate':{'Networks':[{'Target':'b'}]},'Networks':[{'Target':'a'}]}";
      assertThat(ask("POST " + path, both)).isEqualTo("200 " + both);
    }
  }
}
