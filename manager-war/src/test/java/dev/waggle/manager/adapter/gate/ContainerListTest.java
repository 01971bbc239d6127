package dev.waggle.manager.adapter.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.api.ApiVersion;
import io.netty.handler.codec.http.HttpMethod;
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
            ContainerList.shown(listed, List.of(new ListedNetwork(PlayedSources.standIn("ov"))))
                .body())
        .isEqualTo("[{\"NetworkID\":\"swov\"},{\"NetworkID\":\"abc1\"}]");
  }

  @Test
  void other_lists_and_hosts_without_stand_ins_are_left_to_the_engine() {
    String target = "/v1.41/containers/json?all=1&filters=%22com.docker.compose.project%3Dshop%22";

    assertThat(ContainerList.isAsked(HttpMethod.GET, target)).isTrue();
    assertThat(ContainerList.isAsked(HttpMethod.GET, "/v1.41/containers/json?all=1")).isFalse();
    assertThat(told(new PlayedSources(), target)).isEqualTo("engine " + target);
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
    PlayedSources sources = new PlayedSources();
    sources.onEngine.addAll(List.of(PlayedSources.standIn("ov"), PlayedSources.standIn("back")));
    String list = "/v1.41/containers/json?all=1&filters=";
    String target = list + URLEncoder.encode(asked.replace('\'', '"'), UTF_8);

    assertThat(ContainerList.isAsked(HttpMethod.GET, target)).isTrue();
    assertThat(URLDecoder.decode(told(sources, target), UTF_8).replace('"', '\''))
        .isEqualTo("engine " + list + sent);
  }

  private static String told(PlayedSources sources, String target) {
    EngineDialect dialect = new EngineDialect(new ApiVersion("1.12"), new ApiVersion("1.41"));
    return PlayedSources.told(
        new ContainerList(sources)
            .answer(new EngineRequest("GET /containers/json", target, dialect)));
  }
}
