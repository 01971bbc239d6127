package dev.waggle.manager.adapter.gate.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.access.Caller;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutgoingHeadTest {

  private static HttpRequest request() {
    HttpRequest request =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/services/create");
    request
        .headers()
        .set("X-Waggle-Gate", "guessed")
        .set("X-Waggle-Caller", "node evil manager c")
        .set("Content-Length", "3")
        .set("Connection", "content-length, transfer-encoding, x-foo")
        .set("X-Foo", "1");
    return request;
  }

  @Test
  void the_leader_is_never_told_what_a_client_says_in_the_gates_name() {
    for (Caller caller :
        new Caller[] {
          new Caller.Local(0, 1),
          new Caller.Node("m", Caller.Role.MANAGER, "c"),
          new Caller.Anonymous("10.0.0.1")
        }) {
      HttpHeaders headers =
          new OutgoingHead(request(), caller).toLeader("node1", 0, Optional.empty()).headers();
      assertThat(headers.names()).doesNotContain("X-Waggle-Gate", "X-Waggle-Caller");
    }
  }

  @Test
  void the_person_reaches_the_leader_and_no_engine() {
    HttpRequest request = request();
    request.headers().set("X-Waggle-Person", "anna");
    OutgoingHead head = new OutgoingHead(request, new Caller.Local(0, 1));

    assertThat(head.toLeader("n", 0, Optional.empty()).headers().get("X-Waggle-Person"))
        .isEqualTo("anna");
    assertThat(head.toEngine().headers().names()).doesNotContain("X-Waggle-Person");
  }

  @Test
  void naming_the_length_as_meant_for_one_connection_does_not_unframe_the_body() {
    HttpHeaders headers = new OutgoingHead(request(), new Caller.Local(0, 1)).toEngine().headers();
    assertThat(headers.get("Content-Length")).isEqualTo("3");
    assertThat(headers.contains("X-Foo")).isFalse();
    assertThat(headers.contains("Connection")).isFalse();
  }
}
