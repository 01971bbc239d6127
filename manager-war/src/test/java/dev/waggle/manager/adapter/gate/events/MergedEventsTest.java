package dev.waggle.manager.adapter.gate.events;

import static dev.waggle.manager.core.Clusters.service;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.model.api.ApiVersion;
import jakarta.ws.rs.HEAD;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MergedEventsTest {
  private static final String HEAD = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final String SWARM = "/events?filters=%7B%22scope%22:[%22swarm%22]%7D";
  private static final long START = EntryLog.START.getEpochSecond();

  private final EntryLog log = new EntryLog();
  private final BlockingQueue<Wire> engines = new LinkedBlockingQueue<>();
  private TestNode node;
  private Wire client;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode().openLocal();
    node.engine.script((_, wire) -> engines.add(wire.send(HEAD)));
    client = node.connect();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    Eventually.holds(() -> node.journal.readers() == 0 && node.engine.openConnections() == 0);
    node.close();
  }

  private Applied create(String name) {
    Applied entry = log.put(service(name).build());
    node.journal.onApplied(entry, true);
    return entry;
  }

  private void follow(String target) throws IOException {
    assertThat(Answer.readHead(client.request("GET", target).in).status()).isEqualTo(200);
  }

  private String next() throws IOException {
    return new String(Answer.readChunk(client.in), UTF_8);
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
  }

  @Test
  void the_swarms_events_never_cut_into_the_engines() throws Exception {
    create("earlier");
    follow("/v1.41/events");
    Wire engine = engines.take().send(chunk("{}\n{\"Type\":"));
    assertThat(next()).isEqualTo("{}\n");
    create("web");
    assertThat(next())
        .isEqualTo(
            """
            {"Type":"service","Action":"create","Actor":{"ID":"%s","Attributes":{"name":"web"}},\
            "scope":"swarm","time":%d,"timeNano":%d000000000}
            """
                .formatted(service("web").build().key(), START + 2, START + 2));
    engine.send(chunk("\"image\"}\n"));
    assertThat(next()).isEqualTo("{\"Type\":\"image\"}\n");
  }

  @Test
  void the_past_of_both_comes_in_the_order_of_time() throws Exception {
    List.of("a", "b", "c", "d").forEach(this::create);
    client.request("GET", "/events?since=" + (START + 1) + ".5&until=" + (START + 3));
    String local = "{\"timeNano\":" + (START + 2) + "500000000}\n";
    engines.take().send(chunk(local) + chunk(""));
    assertThat(client.answer().text()).hasLineCount(3).containsSubsequence("\"b\"", local, "\"c\"");
    assertThat(client.get("/_ping").status()).isEqualTo(200);
  }

  @Test
  void a_replay_goes_over_into_the_news() throws IOException {
    create("a");
    follow("/events?since=0");
    create("b");
    assertThat(next()).contains("\"a\"");
    assertThat(next()).contains("\"b\"");
  }

  @Test
  void news_come_also_if_the_leaders_clock_is_behind() throws IOException {
    follow(SWARM + "&since=" + (START + 1000));
    create("a");
    assertThat(next()).contains("\"a\"");
  }

  @Test
  void until_ends_the_stream_of_a_node_without_an_engine() throws IOException {
    node.engineSocket = Optional.empty();
    create("a");
    assertThat(client.get("/events?until=" + TestNode.NOW.getEpochSecond() + ".05").text())
        .hasLineCount(1);
  }

  @Test
  void a_log_that_opens_again_repeats_nothing_and_a_snapshot_tells_what_was_missed()
      throws IOException {
    node.journal.onOpening("ours");
    follow(SWARM);
    node.journal.onApplied(log.put(service("old").build()), false);
    Applied told = create("a");
    node.journal.onOpening("ours");
    node.journal.onApplied(told, true);
    node.journal.onRestored(log.put(service("b").build()).state(), false);
    node.journal.onOpening("another");
    node.journal.onApplied(new EntryLog().put(service("c").build()), true);
    assertThat(next()).contains("\"a\"");
    assertThat(next()).contains("\"b\"");
    assertThat(next()).contains("\"c\"");
  }

  @Test
  void a_slow_client_gets_all_in_order_and_one_too_far_behind_a_broken_stream() throws IOException {
    follow(SWARM);
    IntStream.range(0, EventJournal.CAPACITY).forEach(this::scale);
    next();
    readScalings(1, EventJournal.CAPACITY);
    IntStream.range(EventJournal.CAPACITY, 4 * EventJournal.CAPACITY).forEach(this::scale);
    assertThatThrownBy(() -> readScalings(EventJournal.CAPACITY, 4 * EventJournal.CAPACITY))
        .isInstanceOf(IOException.class);
  }

  private void scale(int replicas) {
    node.journal.onApplied(log.put(service("web").replicas(replicas).build()), true);
  }

  private void readScalings(int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      assertThat(next()).contains("\"replicas.new\":\"" + i + "\"");
    }
  }

  @Test
  void an_engine_that_dies_breaks_the_stream() throws Exception {
    follow("/events");
    engines.take().close();
    assertThatThrownBy(this::next).isInstanceOf(IOException.class);
  }

  @Test
  void the_swarms_events_need_no_engine() throws IOException {
    node.engineSocket = Optional.of(node.dir.resolve("none.sock"));
    assertThat(client.get("/events").text()).contains("cannot reach the engine", "scope=swarm");
    follow(SWARM);
  }

  @Test
  void the_engines_refusal_is_the_answer() throws IOException {
    node.engine.script(
        (_, wire) -> engines.add(wire.send("HTTP/1.1 403 No\r\nContent-Length: 2\r\n\r\nno")));
    assertThat(client.get("/events").text()).isEqualTo("no");
  }

  @Test
  void faulty_requests_are_refused() throws IOException {
    Map<String, String> faults =
        Map.of(
            "/events?since=abc",
            "invalid value for 'since'",
            "/events?since=20&until=10",
            "`since` time (20) cannot be after `until` time (10)",
            "/events?filters=notjson",
            "invalid filter",
            "/events?since=%zz",
            "percent-encoding",
            "/v9.9/events",
            "too new",
            "/waggle/v1/events?since=1.5",
            "not an index",
            "/waggle/v1/events?cursor=x",
            "cursor");
    for (Map.Entry<String, String> fault : faults.entrySet()) {
      Answer answer = client.get(fault.getKey());
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).contains(fault.getValue());
    }
  }

  @Test
  void from_1_52_on_the_client_chooses_the_type_and_events_keep_their_fields() {
    String line = "{\"status\":\"exec: ,\\\"Type\\\":\",\"id\":\"c\",\"Type\":\"container\"}";
    assertThat(EventFormat.of(ApiVersion.parse("1.51"), "").ofEngine(line)).isEqualTo(line);
    assertThat(EventFormat.of(ApiVersion.parse("1.52"), "*/*").contentType())
        .isEqualTo("application/jsonl");
    assertThat(EventFormat.of(ApiVersion.parse("1.52"), "a/b, application/json-seq").ofEngine(line))
        .isEqualTo("\036" + line);
  }
}
