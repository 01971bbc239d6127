package dev.waggle.manager.adapter.gate.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SocketMountRewriterTest {
  private static final SharedSocket SOCKET = new SharedSocket(Path.of("/d"), Path.of("/e.sock"));

  @Test
  void a_link_is_shown_as_a_mount_of_the_engines_socket() {
    Map<String, @Nullable Object> container = mounting("/d/api");

    assertThat(SocketMountRewriter.rewrite(container, SOCKET)).isTrue();

    assertThat(EngineJson.api().toJson(container).replace('"', '\''))
        .contains("'Destination':'/s'", "'Source':'/e.sock','Target':'/s'")
        .doesNotContain("/run/waggle");
  }

  @Test
  void the_label_of_an_image_shows_nothing() {
    assertThat(SocketMountRewriter.rewrite(mounting("/other/api"), SOCKET)).isFalse();
  }

  private static Map<String, @Nullable Object> mounting(String source) {
    return JsonTree.parse(
        """
        {"Config":{"Labels":{"dev.waggle.socket":"/s"}},
         "Mounts":[{"Source":"%1$s","Destination":"/run/waggle"}],
         "HostConfig":{"Mounts":[{"Source":"%1$s","Target":"/run/waggle"}]}}
        """
            .formatted(source)
            .getBytes(StandardCharsets.UTF_8));
  }
}
