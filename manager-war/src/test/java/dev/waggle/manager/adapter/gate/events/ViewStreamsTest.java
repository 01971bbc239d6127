package dev.waggle.manager.adapter.gate.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.model.object.StoredObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams of views through a real gate. */
@Timeout(60)
class ViewStreamsTest {
  private static final String VIEW = "/waggle/v1/view/";
  private static final String ACCEPT = "Accept: text/event-stream";
  private static final Duration QUICK = Duration.ofMillis(25);

  private final List<String> computed = new CopyOnWriteArrayList<>();
  private final AtomicReference<ViewSource.Moment> now = new AtomicReference<>(moment(1, "web"));

  /** Returns real views that record their queries. */
  private ViewSource.Moment moment(long index, String... services) {
    List<StoredObject> objects =
        Stream.of(services).flatMap(name -> Clusters.service(name).objects()).toList();
    Views views =
        new Views(
            ClusterState.of(new Snapshot(index, 1, 0, List.of(), objects)), RuntimeFacts.NONE);
    return new ViewSource.Moment() {
      @Override
      public ViewAnswer answer(ViewQuery query) {
        computed.add(index + " " + query.kind().path());
        return views.answer(query);
      }

      @Override
      public ServiceReport explain(String service) {
        return views.explain(service);
      }

      @Override
      public RebalanceReport rebalance() {
        return views.rebalance();
      }
    };
  }

  private TestNode node(ViewSource source) throws IOException {
    TestNode node = new TestNode().openLocal();
    node.gate.setViewSource(source, QUICK);
    return node;
  }

  private static Wire follow(TestNode node, String view) throws IOException {
    Wire client = node.connect().request("GET", VIEW + view, ACCEPT);
    assertThat(Answer.readHead(client.in).header("Content-Type")).isEqualTo("text/event-stream");
    return client;
  }

  private static String chunk(Wire client) throws IOException {
    return new String(Answer.readChunk(client.in), StandardCharsets.UTF_8);
  }

  private static String event(Wire client) throws IOException {
    String chunk = chunk(client);
    return chunk.startsWith(":") ? event(client) : chunk;
  }

  @Test
  void only_news_are_sent_and_what_two_ask_alike_is_computed_once() throws IOException {
    try (TestNode node = node(now::get);
        Wire one = follow(node, "services");
        Wire other = follow(node, "services?page=1")) {
      assertThat(event(one)).startsWith("event: all\ndata: {\"Index\":1,").endsWith("}\n\n");
      assertThat(event(other)).contains("\"Name\":\"web\"");

      now.set(moment(2, "web"));
      Eventually.holds(() -> computed.contains("2 services"));
      assertThat(chunk(one)).isEqualTo(": alive\n\n");

      now.set(moment(3, "api", "web"));
      assertThat(event(one)).contains("\"Index\":3,", "\"Name\":\"api\"");
      assertThat(event(other)).contains("\"Index\":3,");
      // A stream that is still writing in that round asks again in the next.
      assertThat(computed.stream().filter("3 services"::equals).count()).isBetween(1L, 2L);
    }
  }

  @Test
  void the_heartbeat_goes_on_during_a_slow_round() throws IOException {
    Semaphore rounds = new Semaphore(1);
    ViewSource.Moment moment = moment(1, "web");
    ViewSource slow =
        () -> {
          rounds.acquireUninterruptibly();
          return moment;
        };
    try (TestNode node = node(slow);
        Wire client = follow(node, "services")) {
      event(client);

      assertThat(List.of(chunk(client), chunk(client))).containsOnly(": alive\n\n");
    } finally {
      rounds.release(1_000);
    }
  }

  @Test
  void an_error_is_a_status_before_the_first_event_and_a_last_event_after_it() throws IOException {
    try (TestNode node = node(now::get);
        Wire client = follow(node, "services/web")) {
      assertThat(status(node, "services?limit=0")).isEqualTo(400);
      assertThat(status(node, "services/db")).isEqualTo(404);
      event(client);

      now.set(moment(2));

      assertThat(event(client))
          .isEqualTo(
              "event: error\ndata: {\"Status\":404,\"message\":\"service web not found\"}\n\n");
      assertThat(chunk(client)).isEmpty();
    }
  }

  private static int status(TestNode node, String view) throws IOException {
    try (Wire client = node.connect()) {
      return Answer.readHead(client.request("GET", VIEW + view, ACCEPT).in).status();
    }
  }

  @Test
  void a_reader_that_leaves_frees_its_place() throws IOException {
    List<Wire> readers = new ArrayList<>();
    try (TestNode node = node(now::get)) {
      for (int i = 0; i < ViewStreams.MAX_STREAMS; i++) {
        readers.add(follow(node, "frame"));
      }
      assertThat(status(node, "frame")).isEqualTo(503);
      computed.clear();
      now.set(moment(2, "api", "web"));
      for (Wire reader : readers) {
        event(reader);
        assertThat(event(reader)).contains("\"Index\":2,");
      }
      assertThat(computed).hasSizeLessThan(ViewStreams.MAX_STREAMS / 2);

      readers.getFirst().close();

      Eventually.holds(() -> status(node, "frame") == 200);
    } finally {
      for (Wire reader : readers) {
        reader.close();
      }
    }
  }

  @Test
  void nothing_is_computed_for_a_reader_that_stalls_and_it_is_cut_off() throws IOException {
    AtomicInteger rounds = new AtomicInteger();
    String[] many =
        IntStream.range(0, 500)
            .mapToObj(n -> "s" + n + "x" + "y".repeat(1_000))
            .toArray(String[]::new);
    List<ViewSource.Moment> turns = List.of(moment(1, many), moment(2, Arrays.copyOf(many, 499)));
    try (TestNode node = node(() -> turns.get(rounds.getAndIncrement() % 2));
        Wire client = follow(node, "services?limit=500")) {
      // The gate reads on, so a write fails once it has closed the connection.
      Eventually.holds(() -> isClosed(client));

      assertThat(computed).hasSizeLessThan(5);
    }
  }

  private static boolean isClosed(Wire client) {
    try {
      client.send("\r\n");
      return false;
    } catch (IOException _) {
      return true;
    }
  }
}
