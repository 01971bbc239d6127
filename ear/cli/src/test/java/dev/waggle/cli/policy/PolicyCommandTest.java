package dev.waggle.cli.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyCommandTest {
  private static final String OLD = ok("{'Grace':30000000000,'Rebalance':false}");
  private static final String BEFORE =
      ok("{'Grace':30000000000,'Rebalance':false,'Cleanup':false,'CleanupAfter':604800000000000}");
  private static final String CHANGED =
      "{'Cleanup':true,'CleanupAfter':172800000000000,'Grace':90000000000,'Rebalance':true}";

  @TempDir Path directory;
  private String version = "0.6.0";
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private static String ok(String json) {
    return FakeNode.json(200, json.replace('\'', '"'));
  }

  private Typed waggle(String line, String... answers) {
    try (FakeNode node =
        new FakeNode(
            directory.resolve("waggle.sock"),
            request -> {
              if (request.startsWith("GET /version ")) {
                return ok(
                    "{'Platform':{'Name':'Waggle'},'Components':[{'Name':'Waggle','Version':'%s'}]}"
                        .formatted(version));
              }
              requests.add(request);
              return answers[Math.min(requests.size(), answers.length) - 1];
            })) {
      return Typed.run(node.socket().getParent(), line);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rebalance=on cleanup=on cleanup-after=48h grace=90s",
        "Rebalance=true Cleanup=ON CleanupAfter=2d Grace=1m30s"
      })
  void all_changes_are_one_request(String words) {
    Typed ended = waggle("settings " + words, BEFORE, ok(CHANGED));

    assertThat(requests)
        .hasSize(2)
        .last()
        .asString()
        .startsWith("POST /waggle/v1/settings ")
        .endsWith(CHANGED.replace('\'', '"'));
    assertThat(ended.out().replaceAll(" +", " "))
        .contains("rebalance on ", "cleanup on ", "cleanup-after 2d ", "grace 90s ");
    assertThat(ended.status()).isZero();
  }

  @Test
  void a_manager_that_is_too_old_gets_no_change() {
    version = "0.5.0";

    Typed ended = waggle("settings keep-logs=off", BEFORE);

    assertThat(ended.status()).isEqualTo(1);
    assertThat(ended.err().lines()).singleElement().asString().contains("runs a Waggle before 0.6");
    assertThat(requests).noneMatch(request -> request.startsWith("POST"));
  }

  @Test
  void only_what_is_named_is_sent() {
    assertThat(waggle("settings cleanup=false", BEFORE).status()).isZero();
    assertThat(requests.get(1)).endsWith("\n{\"Cleanup\":false}");
  }

  @ParameterizedTest
  @CsvSource({"7d, 7d", "1d12h, 36h", "1.5h, 90m", "5.5s, 5500ms"})
  void a_duration_is_shown_as_it_can_be_typed(String typed, String shown) {
    assertThat(Setting.format(Setting.GRACE.parse(typed))).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource({
    "settings cleanup=on grace=90, like grace=90s",
    "settings grace=-5s, needs a duration",
    "settings cleanup-after=999999d, needs a duration",
    "settings rebalance on, like rebalance=on",
    "settings rebalance=auto, on or off",
    "settings balance=on, there are rebalance",
    "settings grace=9s Grace=8s, twice",
    "explain ../nodes, needs a name",
  })
  void bad_input_sends_nothing(String line, String said) {
    waggle(line, BEFORE).failed(2, said);
    assertThat(requests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "404, {\"message\":\"page not found\"}, older version",
    "404, {\"message\":\"service web not found\"}, service web not found",
    "500, {\"message\":\"a\\u001b[2J\\nb\"}, a [2J b",
    "502, <html>, status 502",
    "200, <html>, cannot read the answer",
  })
  void a_refusal_is_one_line(int status, String body, String said) {
    waggle("explain web", FakeNode.json(status, body)).failed(1, said);
  }

  @Test
  void a_node_that_does_not_run_is_one_line() {
    Typed.run(directory.resolve("none"), "settings").failed(1, "start the node");
  }

  @ParameterizedTest
  @CsvSource({"other, shop_db", "db, db"})
  void a_short_name_is_the_projects_unless_a_service_has_it(String found, String explained)
      throws IOException {
    Files.writeString(
        directory.resolve("compose.yaml"), "{name: shop, services: {db: {image: db}}}");
    String service = "{'ID':'" + "db".repeat(12) + "1','Spec':{'Name':'%s'}}";

    waggle("explain db", ok(service.formatted("shop_db")), ok(service.formatted(found)), ok("{}"));

    assertThat(requests.get(2)).startsWith("GET /waggle/v1/services/" + explained + "/explain ");
  }

  @Test
  void a_service_is_explained_in_text_that_cannot_control_the_terminal() {
    String report =
        """
        {'Service':{'ID':'s','Name':'web'},'Health':'warn','Summary':'1 of 2 tasks runs',
         'Why':'No node has room.','Help':['Add a node.'],'MoreNodes':2,'MoreSlots':1,
         'Nodes':[{'Node':{'Name':'host1'},'Accepts':false,'Text':'is drained'}],
         'Slots':[{'Name':'web.2','State':'failed','Node':'host2','Why':'a\\u001b[2J\\nb',
                   'Chain':'Try 2: host1 went Down \\u2192 host2'}],
         'Policies':[{'Policy':'dev.waggle.rebalance','Summary':'its tasks stay','Facts':[
           {'Text':'called off','At':'2027-01-04T03:15:00.5Z','Trouble':true},{'Text':'moved'}]}]}
        """;

    assertThat(waggle("explain web", ok(report)).out())
        .isEqualTo(
            """
            web: 1 of 2 tasks runs
              No node has room.

            What would help:
              Add a node.

            dev.waggle.rebalance: its tasks stay
              ! 2027-01-04T03:15:00Z  called off
              - moved

            Tasks that do not run, or follow a failure:
              web.2 on host2: failed (a [2J b)
                Try 2: host1 went Down -> host2
              and 1 more task

            Nodes, for one more task:
              host1: is drained
              and 2 more nodes
            """);
    assertThat(requests.get(0)).startsWith("GET /waggle/v1/services/web/explain ");
  }

  @Test
  void moves_that_nobody_asked_for_are_not_promised() {
    String report =
        """
        {'Enabled':false,'UnderWay':[{'Service':'a','Slot':1,'From':'h1','To':'h3','Asked':true}],
         'Next':[{'Service':'b','Slot':2,'From':'h1','To':'h3','Asked':false},
                 {'Service':'c','Slot':3,'From':'h2','To':'h3','Asked':true}],
         'Staying':[{'Service':'db','Why':'it has a local volume'}],'MoreServices':5}
        """;

    assertThat(waggle("explain --rebalance", ok(report)).out())
        .isEqualTo(
            """
            Rebalancing is off, except for services with the label dev.waggle.rebalance=auto.

            Moving now:
              a.1 from h1 to h3

            Next, once task and node have been steady for a minute:
              c.3 from h2 to h3

            Would move after "waggle settings rebalance=on":
              b.2 from h1 to h3

            Staying:
              db: it has a local volume

            5 more services are not listed.
            """);
    assertThat(requests.get(0)).startsWith("GET /waggle/v1/rebalance ");
  }
}
