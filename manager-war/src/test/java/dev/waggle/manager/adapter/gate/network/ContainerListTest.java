package dev.waggle.manager.adapter.gate.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerListTest {
  @Test
  void a_container_on_a_stand_in_shows_the_id_of_the_swarms_network() {
    DockerAnswer listed =
        new DockerAnswer(200, "[{\"NetworkID\":\"db0123456789ov\"},{\"NetworkID\":\"abc1\"}]");

    assertThat(
            ContainerList.shown(listed, List.of(new ListedNetwork(PlayedUpstreams.standIn("ov"))))
                .body())
        .isEqualTo("[{\"NetworkID\":\"swov\"},{\"NetworkID\":\"abc1\"}]");
  }

  @Test
  void other_lists_and_hosts_without_stand_ins_are_left_to_the_engine() {
    String target = "/v1.41/containers/json?all=1&filters=%22com.docker.compose.project%3Dshop%22";

    assertThat(applies(target)).isTrue();
    assertThat(applies("/v1.41/containers/json?all=1")).isFalse();
    assertThat(told(new PlayedUpstreams(), target)).isEqualTo("engine " + target);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'network':['swov']}                | {'network':['swov','db0123456789ov']}
          {'network':{'swo':true}}            | {'network':['swo','db0123456789ov']}
          {'id':['1'],'network':['own','ov']} | {'id':['1'],'network':['own','ov','db0123456789ov']}
          {'network':['o']}                   | {'network':['o']}
          {'network':7}                       | {'network':7}
          {'name':['network']}                | {'name':['network']}
          """)
  void a_filter_that_names_a_network_of_the_swarm_finds_its_stand_in(String asked, String sent) {
    PlayedUpstreams sources = new PlayedUpstreams();
    sources.onEngine.addAll(
        List.of(PlayedUpstreams.standIn("ov"), PlayedUpstreams.standIn("back")));
    String list = "/v1.41/containers/json?all=1&filters=";
    String target = list + URLEncoder.encode(asked.replace('\'', '"'), UTF_8);

    assertThat(URLDecoder.decode(told(sources, target), UTF_8).replace('"', '\''))
        .isEqualTo("engine " + list + sent);
  }

  private static String told(PlayedUpstreams sources, String target) {
    return TestHandlers.told(sources, "GET", target, "");
  }

  private static boolean applies(String target) {
    return new ContainerList().applies(TestHandlers.request(new PlayedUpstreams(), "GET", target));
  }
}
