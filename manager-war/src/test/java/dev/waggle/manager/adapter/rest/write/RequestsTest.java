package dev.waggle.manager.adapter.rest.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.protocol.Paths;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestsTest {
  private static final String SECRET =
      "{'Method':'POST','Path':'/secrets/create','Body':{'Name':'pw','Data':'b2xk'}}";
  private static final String SERVICE =
      """
      {'Method':'POST','Path':'/services/create','Body':{'Name':'web','TaskTemplate':{'ContainerSpec':
        {'Image':'web:1','Secrets':[{'SecretName':'pw','File':{'Name':'pw','UID':'0','GID':'0'}}]}}}}\
      """;
  private static final String WEB = "/waggle/v1/services/web/update";
  private static final String NODE = "/waggle/v1/nodes/n1/update";

  private final CommandRunner runner = new CommandRunner(Clusters.cluster(), Clusters.node("n1"));

  private static Requests parse(String body, boolean administrator) {
    byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return Requests.parse(
        json,
        () -> LogMembers.NONE,
        driver -> {
          throw Fields.refused("no " + driver);
        },
        administrator);
  }

  private static String all(String... requests) {
    return "{'Requests':[" + String.join(",", requests) + "]}";
  }

  private static String post(String path, String body) {
    return "{'Method':'POST','Path':'" + path + "','Body':" + body + "}";
  }

  private static String delete(String path) {
    return "{'Method':'DELETE','Path':'" + path + "'}";
  }

  private void apply(String... requests) {
    runner.done(parse(all(requests), true).command());
  }

  /** Status and message, as the client gets them. */
  private String refusal(String body, boolean administrator) {
    RejectedException refused =
        catchThrowableOfType(
            RejectedException.class, () -> runner.done(parse(body, administrator).command()));
    return ((Rejection.ByEngine) refused.rejection()).kind() + " " + refused.getMessage();
  }

  private Service web() {
    return runner.state().serviceNamed("web").orElseThrow();
  }

  @Test
  void a_later_request_names_what_an_earlier_one_creates() {
    Requests requests = parse(all(SECRET, SERVICE, post(WEB, "{'Replicas':3}")), true);

    AllOrNone.Results results = runner.done(requests.command());

    String secret = runner.state().secretNamed("pw").orElseThrow().key();
    assertThat(PayloadIds.of(web().spec().taskTemplateOrEmpty())).containsExactly(secret);
    assertThat(web().spec().replicas()).isEqualTo(3);
    assertThat(web().previousSpec()).isEmpty();
    assertThat(EngineJson.api().toJson(requests.answers(results)).replace('"', '\''))
        .isEqualTo(
            "{'Answers':[{'Status':201,'ID':'%s'},{'Status':201,'ID':'%s'},{'Status':200}]}",
            secret, web().key());
  }

  @Test
  void a_repeated_request_gets_the_same_answers() {
    Requests requests = parse(all(SECRET, delete("/secrets/pw")), true);
    AllOrNone.Results first = runner.done(requests.command());

    assertThat(requests.command().by("anna").replayResult(first.toString())).contains(first);
    assertThat(first.texts()).hasSize(2);
  }

  @Test
  void the_first_refusal_has_its_number_and_status() {
    assertThat(refusal(all(SECRET, SECRET, delete("/services/x")), true))
        .isEqualTo("CONFLICT request 2: secret pw already exists");
    assertThat(refusal(all(delete("/configs/a%20b")), true))
        .isEqualTo("NOT_FOUND config a b not found");
    assertThat(refusal(all(SERVICE), true)).isEqualTo("BAD_PARAMETER secret not found: pw");
    assertThat(refusal(all(SECRET, post("/services/create", "{'Name':'a b'}")), true))
        .startsWith("BAD_PARAMETER request 2: ");
  }

  @Test
  void a_refused_batch_leaves_nothing_on_the_leader() {
    NetworkedSwarm swarm = new NetworkedSwarm();

    assertThat(swarm.submit(parse(all(SECRET, delete("/services/x")), true).command()))
        .containsInstanceOf(Verdict.Refused.class);
    assertThat(swarm.state().secrets().isEmpty()).isTrue();
  }

  @Test
  void a_stack_is_removed_at_once() {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n1");
    swarm.create(EngineJson.api().fromJson("{\"Name\":\"net\"}", NetworkSpec.class));
    String attached =
        SERVICE.replace("'TaskTemplate':{", "'TaskTemplate':{'Networks':[{'Target':'net'}],");
    swarm.done(parse(all(SECRET, attached), true).command());

    swarm.done(
        parse(all(delete("/services/web"), delete("/secrets/pw"), delete("/networks/net")), true)
            .command());

    assertThat(swarm.state().services().isEmpty() && swarm.state().secrets().isEmpty()).isTrue();
    assertThat(swarm.state().networks().stream().map(Network::name)).doesNotContain("net");
  }

  @Test
  void what_has_changed_since_the_plan_is_a_conflict() {
    apply(SECRET, SERVICE);
    String planned =
        "{'Requests':[%s],'Versions':[{'Type':'service','ID':'%s','Name':'web','Version':%d}]}"
            .formatted(post(WEB, "{'Force':true}"), web().key(), web().version().index());

    runner.done(parse(planned, true).command());

    assertThat(refusal(planned, true)).startsWith("CONFLICT service web has changed since");
    apply(delete("/services/web"));
    assertThat(refusal(planned, true)).contains("CONFLICT", "has been removed");
  }

  @Test
  void a_node_changes_only_its_availability() {
    Node before = runner.state().nodes().get(Clusters.nodeId("n1")).orElseThrow();
    String drain =
        post(NODE, "{'Availability':'drain','Version':" + before.version().index() + "}");

    apply(drain);

    assertThat(runner.state().nodes().get(before.id()).orElseThrow().spec())
        .isEqualTo(before.spec().withAvailability(Availability.DRAIN));
    assertThat(refusal(all(drain), true)).startsWith("CONFLICT node n1 has changed since");
    assertThat(
            refusal(
                all(
                    post(
                        "/nodes/n1/update?version=1000",
                        "{'Role':'worker','Availability':'active'}")),
                true))
        .isEqualTo("CONFLICT update out of sequence");
  }

  @Test
  void only_an_administrator_plans_what_could_test_a_guess() {
    assertThat(
            WriteTable.ROWS.stream()
                .filter(row -> row.method().equals("POST") && row.anyRoleMayPlan()))
        .extracting(WriteTable.Row::path)
        .containsExactly(Paths.UPDATE_SERVICE, Paths.UPDATE_NODE);
    assertThat(refusal(all(post("/waggle/v1/secrets/pw/replace", "{'Data':'b2xk'}")), false))
        .startsWith("FORBIDDEN only an administrator");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          /waggle/v1/services/web/update | {'Env':['A=hunter2']}         | unknown field "Env": use Replicas, Image
          /waggle/v1/services/web/update | {}                            | nothing to change
          /waggle/v1/services/web/update | {'Replicas':-1}               | invalid Replicas: must be a whole number
          /waggle/v1/services/web/update | {'Replicas':1.5}              | invalid Replicas: must be a whole number
          /waggle/v1/services/web/update | {'Image':7}                   | invalid Image: must be a string
          /waggle/v1/services/web/update | {'Force':'yes'}               | invalid Force: must be true or false
          /waggle/v1/services/web/update | {'Rollback':true,'Force':true}| invalid Rollback: send it without
          /waggle/v1/nodes/n1/update     | {'Role':'manager'}            | unknown field "Role"
          /waggle/v1/nodes/n1/update     | {'Availability':'off'}        | invalid Availability
          /waggle/v1/secrets/pw/replace  | {'Data':'hunter2!'}           | invalid Data: must be base64
          /waggle/v1/configs/pw/replace  | {'Data':''}                   | invalid Data: must not be empty
          /swarm/leave                   | {}                            | Method and Path must name
          /waggle/v1/apply               | {}                            | Method and Path must name
          /services/%zz/update           | {}                            | invalid Path
          /services/web/update           | {}                            | invalid service version
          """)
  void a_fault_names_its_field_and_repeats_no_value(String path, String body, String message) {
    assertThat(refusal(all(post(path, body)), true))
        .startsWith("BAD_PARAMETER " + message)
        .doesNotContain("hunter2");
  }

  @Test
  void the_number_of_requests_is_limited() {
    String many = String.join(",", Collections.nCopies(Requests.MAX_REQUESTS + 1, SECRET));

    for (String body : List.of("", all(), all(many))) {
      assertThat(refusal(body, true)).endsWith("must list 1 to 100 requests");
    }
  }

  @Test
  void a_write_that_may_make_a_secret_needs_its_driver() {
    String spec = "{'Name':'pw','Driver':{'Name':'vault'},'Labels':{LABEL}}";
    String plain = spec.replace("LABEL", "");
    String replacing = spec.replace("LABEL", "'dev.waggle.on-change':'replace'");
    String update = "/secrets/pw/update?version=1";
    assertThat(refusal(all(SECRET, post("/secrets/create", plain)), true))
        .endsWith("request 2: no vault");
    assertThat(refusal(all(post(update, replacing)), true)).endsWith("no vault");
    assertThat(refusal(all(post(update, plain)), true)).startsWith("NOT_FOUND");
    assertThat(refusal(all(post("/secrets/create", plain)), false)).startsWith("FORBIDDEN");
  }
}
