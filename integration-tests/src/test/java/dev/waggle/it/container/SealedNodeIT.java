package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests autolock in the real server, where the agent's WAR must get the key from memory. */
@ExtendWith(SharedNode.class)
class SealedNodeIT {
  @Test
  void a_swarm_that_begins_with_autolock_has_a_ready_node_and_a_key_that_rotates(NodeProcess node)
      throws IOException {
    UnixHttp api = node.api();
    node.swarm();
    node.leave();
    String init =
        """
        {"ListenAddr":"0.0.0.0:2377","AdvertiseAddr":"127.0.0.1","AutoLockManagers":true}\
        """;
    assertThat(api.post("/swarm/init", init).status()).isEqualTo(200);
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> api.get("/nodes").json().at("/0/Status/State").asText(), "ready"::equals);
      String first = api.get("/swarm/unlockkey").body();
      JsonNode swarm = node.swarm();
      api.post(
          "/swarm/update?rotateManagerUnlockKey=true&version=" + swarm.at("/Version/Index"),
          swarm.path("Spec").toString());

      assertThat(api.get("/swarm/unlockkey").body()).contains("SWMKEY-1-").isNotEqualTo(first);
      assertThat(swarm + api.get("/info").body() + node.printed()).doesNotContain("SWMKEY");
      assertThat(node.data().resolve("node")).isDirectoryNotContaining("glob:**{key.pem,raft.key}");
    } finally {
      node.leave();
    }
  }
}
