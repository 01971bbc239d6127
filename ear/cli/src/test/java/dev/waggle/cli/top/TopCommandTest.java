package dev.waggle.cli.top;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.cli.Waggle;
import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.testing.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopCommandTest {
  private static final String EMPTY = json(200, "{'At':'2026-01-02T03:04:05.6Z'}");
  private static final String BUSY =
      json(
          200,
          """
          {'At':'2026-01-02T03:04:05Z','MoreServices':2,'Nodes':[
            {'Name':'one','Running':3,'Cpu':{'Used':1500000000,'Limit':2000000000},
             'Memory':{'Used':1024,'Reserved':2048,'Limit':4096},
             'Disk':{'UsedBytes':1024,'TotalBytes':8192}},
            {'Name':'two','Cpu':{'Limit':2000000000},'Memory':{'Limit':4096},'Missing':'it is Down'}],
           'Services':[
            {'Name':'web','Running':2,'Measured':1,'Cpu':{'Used':4000,'Reserved':500000000},
             'Autoscale':'2-10','Hints':[{'Text':'idle','Option':'--reserve-cpu','Value':'0.1'}]},
            {'Name':'db','Running':1,'Measured':1,'Cpu':{'Used':0},'Memory':{'Used':1000,'Limit':1024},
             'Hints':[{'Text':'is\\u001bfull','Option':'--limit-memory','Value':'8M','Urgent':true}]},
            {'Name':'off'}],
           'Tasks':[{'Name':'web.1','NodeName':'one','Cpu':{'Reserved':250000000}}]}
          """);

  @TempDir Path home;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final PrintStream printed = new PrintStream(out, true, UTF_8);
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private String screen = "0 0";

  @Test
  void use_stands_beside_reservations_and_a_missing_figure_is_not_0() {
    assertThat(type("--node one", BUSY)).isZero();
    assertThat(out.toString(UTF_8))
        .isEqualTo(
            """
            NODE  TASKS  CPUS  RESERVED  TOTAL  MEMORY  RESERVED  TOTAL       DISK
            one       3  1.50      none   2.00    1 KB      2 KB   4 KB  1 of 8 KB
            two       0     -      none   2.00       -      none   4 KB          -
            two: it is Down

            SERVICE  TASKS   CPUS  RESERVED  LIMIT  MEMORY  RESERVED  LIMIT  AUTOSCALE
            web          2  <0.01      0.50   none       -      none   none       2-10
            db           1   0.00      none   none  1000 B      none   1 KB
            off          0      -         -      -       -         -      -
            web: only 1 of 2 tasks has figures
            and 2 more services: --limit shows up to 500

            TASK   NODE  CPUS  RESERVED  LIMIT  MEMORY  RESERVED  LIMIT
            web.1  one      -      0.25   none       -      none   none

            Warning for db: is full
              docker service update --limit-memory 8M db

            Hint for web: idle
              docker service update --reserve-cpu 0.1 web
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "--sort=name --limit 500, limit=500&show=services%2Cnodes&sort=name, No services.",
    "a&b, service=a%26b&show=services%2Ctasks, No running tasks.",
    "--node a, node=a&show=services%2Cnodes%2Ctasks, No running tasks.",
    "--stack shop, show=services&stack=shop, No services."
  })
  void the_leader_filters_and_sorts(String words, String query, String said) {
    assertThat(type(words, EMPTY)).isZero();
    assertThat(asked).containsExactly("/waggle/v1/usage?" + query);
    assertThat(out.toString(UTF_8)).startsWith(said);
  }

  @ParameterizedTest
  @CsvSource({
    "--sort mem, cpu|memory|name",
    "--limit 501, 1 to 500",
    "--limit 0, 1 to 500",
    "--node, needs one node",
    "--node --json, needs one node",
    "web db, unexpected argument: db",
    "'--node a,b', needs one node",
    "--watch=2, takes no value",
    "--format json, use --json",
    "-a, unknown option: -a",
    "'', needs one service"
  })
  void wrong_usage_asks_nobody(String words, String said) {
    assertThat(type(words, EMPTY)).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains(said, "waggle help top");
    assertThat(asked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "503, This node is not a swarm manager., Waggle, not a swarm manager",
    "503, The swarm does not have a leader., Waggle, not have a leader",
    "404, service web not found, Waggle, service web not found",
    "404, page not found, Waggle, upgrade all managers",
    "404, page not found, Docker, is not Waggle: set DOCKER_HOST",
    "200, \", Waggle, cannot read the answer"
  })
  void a_first_failure_ends_even_a_watch(int status, String message, String product, String said) {
    String version = json(200, "{'Platform':{'Name':'" + product + "'}}");
    assertThat(type("web --watch", error(status, message), version)).isOne();
    assertThat(err.toString(UTF_8)).contains(said).hasLineCount(1);
    assertThat(out.size()).isZero();
  }

  @Test
  void a_node_that_does_not_run_is_named() {
    assertThat(type("--data-dir gone")).isOne();
    assertThat(err.toString(UTF_8)).contains("gone/waggle.sock", "start the node");
  }

  @Test
  void a_watch_outlasts_an_election_and_prints_a_line_of_json_for_each_answer() {
    screen = "24 80";
    assertThat(type("--watch --json", EMPTY, error(503, "no leader"), "HTTP/1.1 2", EMPTY))
        .isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("{\"At\":\"2026-01-02T03:04:05.6Z\"}\n".repeat(2));
    assertThat(err.toString(UTF_8)).contains("again: no leader", "again: no answer");
  }

  @Test
  void a_watch_fits_its_window_and_leaves_no_old_figures() {
    screen = "7 40";
    type("--watch", BUSY, error(503, "no leader"));
    assertThat(out.toString(UTF_8))
        .startsWith(Screen.CLEAR + "Usage at 2026-01-02T03:04:05Z\nNODE")
        .endsWith("8 KB\nand 18 more lines: try --limit 5\n" + Screen.CLEAR);
  }

  @Test
  void a_watch_ends_with_its_reader() {
    printed.close();
    type("--watch", EMPTY, EMPTY);
    assertThat(asked).hasSize(1);
  }

  private int type(String words, String... answers) {
    try (FakeNode node =
        new FakeNode(
            home.resolve("waggle.sock"),
            request -> {
              asked.add(request.split(" ", 3)[1]);
              return answers[asked.size() - 1];
            })) {
      Caller caller =
          Typed.caller(
              home, home, Map.of("TERM", "xterm", "DOCKER_HOST", "unix://" + node.socket()));
      Terminal terminal =
          new Terminal(
              InputStream.nullInputStream(),
              printed,
              new PrintStream(err, true, UTF_8),
              false,
              false);
      return Waggle.run(
          new Invocation(
              Map.of("stdout", screen), List.of(("top " + words).split(" ", -1)), caller, terminal),
          command -> {
            ((TopCommand) command).awaitRefresh = () -> asked.size() < answers.length;
            return command;
          });
    }
  }

  private static String error(int status, String message) {
    return json(status, "{'message':'" + message + "'}");
  }

  private static String json(int status, String body) {
    return FakeNode.json(status, body.replace('\'', '"'));
  }
}
