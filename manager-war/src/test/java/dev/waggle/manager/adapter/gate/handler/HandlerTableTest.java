package dev.waggle.manager.adapter.gate.handler;

import static dev.waggle.manager.adapter.gate.handler.HandlerTable.Row.engine;
import static dev.waggle.manager.adapter.gate.handler.HandlerTable.Row.swarm;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.FakeUpstreams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HandlerTableTest {
  private final List<String> ran = new ArrayList<>();

  private Handler noting(String label) {
    return request -> {
      ran.add(label + "(" + request.name() + ")");
      return NextHop.unchanged();
    };
  }

  private static Handler appending(String text) {
    return request ->
        completedFuture(
            new NextHop.Rewritten(
                request.target() + text,
                (new String(request.body(), UTF_8) + text).getBytes(UTF_8)));
  }

  private static String told(String target, HandlerTable.Row... rows) {
    return TestHandlers.route(
        new HandlerTable(List.of(rows)), new FakeUpstreams(), "POST", target, "body");
  }

  @ParameterizedTest
  @CsvSource({
    "POST /images/*/push, /v1.41/images/a/push?tag=1, h(a)",
    "POST /images/*/push, /images/host:5000/a/b/push, h(host:5000/a/b)",
    "POST /images/*/push, //images/a%2Fpush/,         h(a)",
    "POST /images/*/push, /images/push,",
    "GET /images/*/push,  /images/a/push,",
    "* /images/*,         /images/a/push,             h(a/push)",
    "POST /images/load,   /images/load,               h()",
    "POST /images/load,   /images/load/more,"
  })
  void a_row_matches_the_decoded_path_without_its_version(
      String pattern, String target, @Nullable String expected) {
    told(target, engine(pattern, noting("h")));

    assertThat(ran).isEqualTo(expected == null ? List.of() : List.of(expected));
  }

  @Test
  void a_row_gets_only_requests_that_the_routes_have_sent_its_way() {
    HandlerTable.Row[] rows = {engine("* /*", noting("engine")), swarm("* /*", noting("swarm"))};

    told("/services/create", rows);
    told("/volumes/create", rows);

    assertThat(ran).containsExactly("swarm(services/create)", "engine(volumes/create)");
  }

  @Test
  void an_encoded_slash_reaches_no_row_that_the_routes_did_not_see() {
    told("/waggle/v1%2Fevents", swarm("* /waggle/v1/events", noting("h")));

    assertThat(ran).isEmpty();
  }

  @Test
  void the_first_value_of_a_parameter_counts_as_in_docker() {
    assertThat(TestHandlers.request(new FakeUpstreams(), "GET", "/events?a=&a=1").value("a"))
        .isEmpty();
  }

  @Test
  void each_handler_gets_what_the_one_before_has_rewritten() {
    assertThat(
            told(
                "/build?",
                engine("POST /build", appending("1")),
                engine("POST /build", noting("h")),
                engine("POST /build", appending("2"))))
        .isEqualTo("engine /build?12 body12");
  }

  @Test
  void a_refusal_is_the_answer_and_no_later_handler_runs() {
    Handler refusing =
        _ -> {
          throw new Refusal(409, "no");
        };

    assertThat(told("/build", engine("POST /build", refusing), engine("POST /build", noting("h"))))
        .isEqualTo("409 {'message':'no'}");
    assertThat(ran).isEmpty();
  }

  @Test
  void no_handler_runs_after_the_client_has_left() {
    HandlerChain.Client leaving =
        new HandlerChain.Client() {
          @Override
          public CompletableFuture<byte[]> wholeBody() {
            return completedFuture(new byte[0]);
          }

          @Override
          public boolean isDisconnected() {
            return !ran.isEmpty();
          }

          @Override
          public void execute(Runnable action) {
            action.run();
          }
        };

    new HandlerTable(
            List.of(engine("POST /build", noting("a")), engine("POST /build", noting("b"))))
        .match(TestHandlers.request(new FakeUpstreams(), "POST", "/build"))
        .run(leaving)
        .join();

    assertThat(ran).containsExactly("a()");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/build", "POST build", "POST /a/*/b/*"})
  void a_malformed_pattern_is_refused(String pattern) {
    assertThatIllegalArgumentException().isThrownBy(() -> engine(pattern, noting("h")));
  }
}
