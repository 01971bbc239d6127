package dev.waggle.manager.adapter.rest;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.waggle.manager.core.agents.logs.LogQuery;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.logs.LogSelection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRequestCheckTest {
  private static final ClusterState STATE = clusterWith(service("web"), task("web", 1).named("t"));

  @Test
  void the_query_becomes_an_order_whose_type_goes_by_the_version() {
    LogRequestCheck request = request("stderr=yes&follow=1&tail=3&since=12.5&details=1", "1.42");
    LogQuery order = request.ofTask(STATE, taskId("t").value());
    LogSelection selection = new LogSelection(false, true, true, 12_500_000_000L, 3);
    assertThat(order)
        .isEqualTo(
            new LogQuery(
                serviceId("web"), Optional.of(taskId("t")), selection, false, true, false, 1));
    assertThat(request.type(order)).isEqualTo("application/vnd.docker.multiplexed-stream");
    assertThat(request("stdout=1", "1.41").type(order))
        .isEqualTo("application/vnd.docker.raw-stream");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nosuch | stdout=0 | 400 | must specify at least one of 'stdout' or 'stderr'
          nosuch | stdout=1&tail=abc | 404 | service nosuch not found
          web | stdout=1&tail=-3 | 500 | negative tail values not supported
          web | stdout=1&tail=abc | 500 | tail value must be a positive integer or "all"
          web | stdout=1&since=abc | 400 | could not parse since timestamp: strconv.ParseInt: parsing "abc": invalid syntax
          """)
  void refusals_are_dockers(String service, String query, int status, String message) {
    RejectedException refused =
        catchThrowableOfType(
            RejectedException.class, () -> request(query, "1.41").ofService(STATE, service));
    assertThat(refused.rejection().message()).isEqualTo(message);
    assertThat(RejectionMapper.status(refused.rejection())).isEqualTo(status);
  }

  private static LogRequestCheck request(String query, String version) {
    return new LogRequestCheck(
        Stream.of(query.split("&"))
            .map(pair -> pair.split("="))
            .collect(Collectors.toMap(pair -> pair[0], pair -> List.of(pair[1]))),
        new ApiVersion(version));
  }
}
