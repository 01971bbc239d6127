package dev.waggle.manager.adapter.gate.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestHandlers;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerListTest {
  @Test
  void other_lists_and_hosts_without_backing_networks_are_left_to_the_engine() {
    String target = "/v1.41/containers/json?all=1&filters=%22network%22";
    FakeUpstreams sources = new FakeUpstreams();

    assertThat(told(sources, "/v1.41/containers/json?all=1")).startsWith("engine");
    assertThat(sources.asked).isEmpty();
    assertThat(told(sources, target)).isEqualTo("engine " + target);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'network':['swov']}                | {'network':['swov','ov-x']}
          {'network':{'swo':true}}            | {'network':['swo','ov-x']}
          {'id':['1'],'network':['own','ov']} | {'id':['1'],'network':['own','ov','ov-x']}
          {'network':['o']}                   | {'network':['o']}
          {'network':7}                       | {'network':7}
          {'name':['network']}                | {'name':['network']}
          """)
  void a_filter_that_names_a_network_of_the_swarm_finds_its_backing_network(
      String asked, String sent) {
    FakeUpstreams sources = new FakeUpstreams();
    sources.onEngine.addAll(
        List.of(FakeUpstreams.backingNetwork("ov"), FakeUpstreams.backingNetwork("back")));
    String list = "/v1.41/containers/json?all=1&filters=";
    String target = list + URLEncoder.encode(asked.replace('\'', '"'), UTF_8);

    assertThat(URLDecoder.decode(told(sources, target), UTF_8).replace('"', '\''))
        .isEqualTo("engine " + list + sent);
  }

  private static String told(FakeUpstreams sources, String target) {
    return TestHandlers.route(sources, "GET", target, "");
  }
}
