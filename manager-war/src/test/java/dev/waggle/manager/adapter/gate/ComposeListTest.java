package dev.waggle.manager.adapter.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComposeListTest {
  @Test
  void a_container_on_a_stand_in_shows_the_id_of_the_swarms_network() {
    DockerAnswer listed =
        new DockerAnswer(200, "[{\"NetworkID\":\"db0123456789ov\"},{\"NetworkID\":\"abc1\"}]");

    assertThat(
            ComposeList.shown(listed, List.of(new ListedNetwork(PlayedSources.standIn("ov"))))
                .body())
        .isEqualTo("[{\"NetworkID\":\"swov\"},{\"NetworkID\":\"abc1\"}]");
  }

  @Test
  void other_lists_and_hosts_without_stand_ins_are_left_to_the_engine() {
    String target = "/v1.41/containers/json?all=1&filters=%22com.docker.compose.project%3Dshop%22";

    assertThat(ComposeList.isAsked(HttpMethod.GET, target)).isTrue();
    assertThat(ComposeList.isAsked(HttpMethod.GET, "/v1.41/containers/json?all=1")).isFalse();
    assertThat(PlayedSources.told(new ComposeList(new PlayedSources()).answer(target)))
        .isEqualTo("engine " + target);
  }
}
