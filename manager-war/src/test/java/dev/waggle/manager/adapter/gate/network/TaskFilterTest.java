package dev.waggle.manager.adapter.gate.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestHandlers;
import java.net.URLEncoder;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskFilterTest {
  private static final String LIST = "/v1.44/containers/json?";

  /** The last container runs an image that was committed from a task. */
  private static final String CONTAINERS =
      """
      [{'Id':'plain','Names':['/plain'],'Labels':null},
       {'Id':'one','Names':['/web.1.a'],'Labels':{'com.docker.swarm.task.name':'web.1.a'}},
       {'Id':'two','Names':['/web.2.b'],'Labels':{'com.docker.swarm.task.name':'web.2.b'}},
       {'Id':'copy','Names':['/copy'],'Labels':{'com.docker.swarm.task.name':'web.1.a'}}]
      """;

  private final FakeUpstreams sources = new FakeUpstreams();

  @ParameterizedTest
  @CsvSource({"true, one two", "1, one two", "false, plain copy", "0, plain copy"})
  void tasks_are_told_from_other_containers(String value, String ids) {
    sources.inspected.put(LIST + filters("{'name':['x']}"), CONTAINERS);

    assertThat(ids(filters("{'is-task':{'" + value + "':true},'name':['x']}"))).isEqualTo(ids);
  }

  @Test
  void a_limit_counts_what_the_filter_has_left_and_includes_stopped_containers() {
    sources.inspected.put(LIST + "limit=0&" + filters("{}") + "&all=1", CONTAINERS);

    assertThat(ids("limit=1&" + filters("{'is-task':['true']}"))).isEqualTo("one");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'is-task':['maybe']}", "{'is-task':['true','0']}", "{'name':['is-task']}"})
  void the_engine_gets_every_other_filter_as_it_is(String filter) {
    assertThat(told(filters(filter))).isEqualTo("engine " + LIST + filters(filter));
  }

  @Test
  void an_error_of_the_engine_is_passed_on() {
    sources.engineAnswers = false;

    assertThat(told(filters("{'is-task':['true']}"))).startsWith("502").contains("engine is away");
  }

  private static String filters(String json) {
    return "filters=" + URLEncoder.encode(json.replace('\'', '"'), UTF_8);
  }

  private String told(String query) {
    return TestHandlers.route(sources, "GET", LIST + query, "");
  }

  private String ids(String query) {
    return String.join(
        " ",
        Pattern.compile("'Id':'(\\w+)'")
            .matcher(told(query))
            .results()
            .map(id -> id.group(1))
            .toList());
  }
}
