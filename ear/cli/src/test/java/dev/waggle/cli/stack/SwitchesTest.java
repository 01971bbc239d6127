package dev.waggle.cli.stack;

import static dev.waggle.cli.stack.Session.error;
import static dev.waggle.cli.stack.Session.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.api.Exit;
import dev.waggle.json.EngineJson;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code stop}, {@code start}, {@code restart} and {@code down}, at a scripted manager. */
class SwitchesTest {
  private static final String OWN =
      "'VolumeOptions':{'Labels':{'com.docker.stack.namespace':'shop'}%s}";
  private static final String REMOVAL = Paths.VOLUME_REMOVAL;

  private Session user;

  @BeforeEach
  void deploy(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.answer("status", Session.status(2, "converged"));
    user.answer("/services", services(""));
    user.answer("stop", names("web"), names("db"));
    user.answer("start", names("db", "web"));
    user.answer("restart", names("db", "web"));
    user.answer("progress", both("converged", "stopped"));
    user.answer(Paths.SETTINGS, json(200, "{}"));
    user.answer("/tasks", json(200, "[]"));
    user.answer("/secrets", json(200, "[]"));
    user.answer("/configs", json(200, "[]"));
    user.answer("/networks", json(200, "[{'Id':'n1','Name':'shop_default'}]"));
    user.answer(
        "/networks/n1", error(400, "rpc error: code = FailedPrecondition desc = is in use"));
    user.answer("logs", json(200, "{}"));
    user.answer(REMOVAL, json(200, "{}"));
    user.answer(
        Paths.LOCAL_VOLUMES,
        volumes(
            "",
            Stream.of(
                        "shop_data",
                        "shop_pg-3",
                        "shop_db.1.x-0123456789ab",
                        "theirs",
                        "shop_dir",
                        "/srv/a",
                        "shop_2_data")
                    .map(name -> row(name, "shop_db"))
                    .collect(Collectors.joining(","))
                + ","
                + row("shop_shared", "blog_web")));
  }

  private String services(String ofWeb) {
    String mounts =
        String.join(
            ",",
            mount("shop_data", OWN.formatted("")),
            mount("shop_pg-{{.Task.Slot}}", OWN.formatted("")),
            mount("shop_shared", OWN.formatted("")),
            mount(
                "shop_dir",
                OWN.formatted(",'DriverConfig':{'Options':{'o':'bind','device':'/srv/d'}}")),
            mount("theirs", "'VolumeOptions':{}"));
    String service =
        """
        {'ID':'%s','Spec':{'Name':'shop_%s','Mode':{'Replicated':{'Replicas':1}},
         'Labels':{'com.docker.stack.namespace':'shop'%s},'TaskTemplate':{'ContainerSpec':{'Mounts':[%s]}}}%s}
        """;
    return json(
        200,
        "["
            + service.formatted("d".repeat(25), "db", "", mounts, "")
            + ","
            + service.formatted("w".repeat(25), "web", ",'dev.waggle.depends-on':'db'", "", ofWeb)
            + "]");
  }

  private static String mount(String source, String options) {
    return "{'Type':'volume','Source':'" + source + "'," + options + "}";
  }

  private static String row(String name, String service) {
    return """
    {'Name':'%s','Nodes':{'Total':1,'Names':['n1']},'State':'present',
     'Services':{'Total':1,'Names':['%s']},'Containers':{'Total':0,'Names':[]}}
    """
        .formatted(name, service);
  }

  private static String volumes(String silent, String rows) {
    return json(200, "{'Rows':[" + rows + "],'Silent':[" + silent + "]}");
  }

  private static String names(String... services) {
    return json(200, "{'Services':['shop_" + String.join("','shop_", services) + "']}");
  }

  private static String both(String state, String... reasons) {
    String part =
        "{'Name':'shop_%s','State':'%s','Ready':1,'Wanted':1,'Text':'why','Reasons':[%s]}";
    String quoted = reasons.length == 0 ? "" : "'" + String.join("','", reasons) + "'";
    return json(
        200,
        "["
            + part.formatted("db", state, quoted)
            + ","
            + part.formatted("web", state, quoted)
            + "]");
  }

  @Test
  void a_dependency_stops_after_its_client_has() {
    user.answer("progress", both("progressing", "stopped"), both("converged", "stopped"));
    assertThat(user.type("stop")).isZero();
    assertThat(user.sent("stop"))
        .containsExactly("{\"Services\":[\"shop_web\"]}", "{\"Services\":[\"shop_db\"]}");
    assertThat(user.requests)
        .endsWith("POST stop", "GET progress", "GET progress", "POST stop", "GET progress");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "down"})
  void the_first_wave_has_the_files_of_all_services_checked(String verb) {
    user.answer("defaults", json(200, "{'Dialect':'compose','Kept':{}}"));

    assertThat(user.type(verb + " --use-data a:files,b:files")).as(user.err).isZero();
    assertThat(user.sent("stop"))
        .map(json -> EngineJson.api().fromJson(json, ServiceNames.class))
        .allMatch(sent -> sent.useData().equals(Optional.of(List.of("a:files", "b:files"))))
        .map(sent -> sent.checkFilesOf().orElseThrow())
        .containsExactly(List.of("shop_db", "shop_web"), List.of());
    user.type("restart --use-data a:files");
    assertThat(user.sent("restart").getFirst()).contains("a:files");
  }

  @Test
  void a_stop_or_restart_says_first_that_files_outside_volumes_are_lost() {
    user.answer("stop", error(400, "refused"));
    user.answer("restart", error(400, "refused"));

    for (String verb : List.of("stop", "restart")) {
      user.type(verb);
      assertThat(user.err).startsWith("info: files outside volumes").containsOnlyOnce("info:");
    }
  }

  @Test
  void nothing_is_said_of_files_that_cannot_be_lost() {
    user.type("start");
    assertThat(user.err).doesNotContain("outside volumes");

    for (String spec :
        List.of(
            "'Mode':{'Replicated':{'Replicas':0}}",
            "'Mode':{'ReplicatedJob':{}}",
            "'TaskTemplate':{'ContainerSpec':{'ReadOnly':true}}")) {
      String service = "[{'ID':'%s','Spec':{'Name':'shop_web',%s}}]";
      user.answer("/services", json(200, service.formatted("w".repeat(25), spec)));
      user.type("stop");
      assertThat(user.sent("stop")).hasSize(1);
      assertThat(user.err).doesNotContain("outside volumes");
    }
  }

  @Test
  void a_stop_that_is_unconfirmed_or_undone_is_no_success() {
    user.answer("progress", both("converged", "stopped", "node_down"));
    assertThat(user.type("stop")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err).contains("may still run");
    user.answer("progress", both("converged"));
    assertThat(user.type("stop web")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err).contains("started the stack again");
  }

  @Test
  void a_start_names_the_trouble_that_it_does_not_wait_for() {
    user.answer("start", names("db"));
    user.answer(
        "progress",
        json(
            200,
            """
            [{'Name':'shop_db','State':'progressing','Ready':2,'Wanted':3,'Text':'n3 is Down','Reasons':['node_away']},
             {'Name':'shop_web','State':'failed','Ready':0,'Wanted':1,'Text':'exit 7','Reasons':[]}]
            """));

    assertThat(user.type("start")).as(user.err).isZero();
    assertThat(user.err)
        .contains("warning: shop_db 2/3: n3 is Down. See: waggle explain shop_db")
        .contains("warning: shop_web 0/1: exit 7");
  }

  @Test
  void a_named_service_that_cannot_run_without_its_node_is_no_success() {
    user.answer("start", names("db"));
    user.answer(
        "progress",
        json(200, "[{'Name':'shop_db','State':'progressing','Wanted':1,'Reasons':['node_away']}]"));

    assertThat(user.type("start db")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err).contains("when its node is back");
  }

  @Test
  void a_start_says_what_a_reset_keeps_stopped() {
    user.answer("start", names("db"));
    user.answer("progress", both("converged"));
    user.answer(
        "/services",
        json(
            200,
            """
            [{'ID':'%s','Spec':{'Name':'shop_web','Mode':{'Replicated':{'Replicas':0}},'Labels':
             {'com.docker.stack.namespace':'shop','dev.waggle.stopped':'1','dev.waggle.stopped.reset':'true'}}}]
            """
                .formatted("w".repeat(25))));

    assertThat(user.type("start")).as(user.err).isEqualTo(Exit.FAILED);
    assertThat(user.err).contains("warning: shop_web stays stopped, because data was reset");
    assertThat(user.type("start web")).as(user.err).isZero();
  }

  @Test
  void a_start_names_what_stays_stopped() {
    user.answer("start", names("db"));
    user.answer("progress", both("converged"));
    user.answer(
        "/services",
        json(
            200,
            """
            [{'ID':'%s','Spec':{'Name':'shop_backup','Mode':{'ReplicatedJob':{}},'Labels':
             {'com.docker.stack.namespace':'shop','dev.waggle.stopped':'@daily','dev.waggle.cron':'manual'}}}]
            """
                .formatted("b".repeat(25))));

    assertThat(user.type("start")).as(user.err).isZero();
    assertThat(user.err)
        .contains("warning: backup stays stopped: run \"waggle stack start --stack shop backup\"");
  }

  @Test
  void a_failed_service_does_not_end_the_wait_for_a_stop() {
    String failed =
        json(
            200,
            """
            [{'Name':'shop_db','State':'failed','Wanted':0},
             {'Name':'shop_web','State':'progressing','Reasons':['stopped']}]
            """);
    user.answer("stop", names("db", "web"));
    user.answer("progress", failed, both("converged", "stopped"));
    assertThat(user.type("stop web")).isZero();
    assertThat(user.requests).endsWith("POST stop", "GET progress", "GET progress");
  }

  @Test
  void a_service_that_is_removed_meanwhile_has_not_started() {
    user.answer("progress", json(200, "[]"));
    assertThat(user.type("start")).isEqualTo(Exit.UNKNOWN);
  }

  @Test
  void a_tools_volume_is_deleted_only_if_it_is_surely_the_projects() throws IOException {
    String file =
        """
        name: %s
        services: {tool: {image: a, profiles: [t], volumes: ['cache:/c', 'dumps:/d']}}
        volumes: {cache: {}, dumps: {name: dumps}}
        """;
    user.file("compose.yaml", file.formatted("shop"));
    user.answer(
        Paths.LOCAL_VOLUMES,
        volumes("", row("shop_cache", "shop_db") + "," + row("dumps", "shop_db")));

    for (String line : new String[] {"down -v --yes", "down -v --yes --stack shop"}) {
      assertThat(user.type(line)).isZero();
      assertThat(user.out)
          .contains("volume dumps on n1 stays: no deployed service mounts it")
          .contains("for good the data in:\n  volume shop_cache on n1\n");
      assertThat(user.sent(REMOVAL)).hasSize(1);
    }

    user.file("compose.yaml", file.formatted("blog"));
    assertThat(user.type("down -v --yes --stack shop")).isZero();
    assertThat(user.out).contains("volume shop_cache on n1 stays: no deployed service mounts it");
    assertThat(user.sent(REMOVAL)).isEmpty();
  }

  @Test
  void a_volume_goes_with_the_container_of_an_ended_task_and_fails_for_a_strangers() {
    String row =
        row("shop_data", "shop_db")
            .replace("'Total':0,'Names':[]", "'Total':1,'Names':['%s (stopped)']");
    user.answer(Paths.LOCAL_VOLUMES, volumes("", row.formatted("shop_db.1." + "t".repeat(25))));
    assertThat(user.type("down -v --yes")).isZero();
    assertThat(user.sent(REMOVAL)).hasSize(1);

    user.answer(Paths.LOCAL_VOLUMES, volumes("", row.formatted("blog_db.1." + "t".repeat(25))));
    assertThat(user.type("down -v --yes")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err).contains("volume shop_data on n1 stays: the container blog_db.1.");
    assertThat(user.sent(REMOVAL)).isEmpty();
  }

  @Test
  void a_task_that_fails_at_once_has_not_started() {
    user.answer("progress", both("converged"), both("progressing"), both("failed"));
    assertThat(user.type("start")).isEqualTo(Exit.FAILED);
    assertThat(user.err).contains("shop_web has failed: why");
  }

  @Test
  void a_start_after_a_paused_update_is_followed_like_its_deploy() {
    String check = Paths.SITES + "/check/shop";
    user.answer("progress", both("converged"));
    assertThat(user.type("start")).isZero();
    assertThat(user.sent(check).getFirst())
        .contains("\"shop_web\"")
        .doesNotContain("\"Changed\":true");

    user.answer("revisions", json(200, "[{'Number':2,'Origin':'deploy','State':'failed'}]"));
    assertThat(user.type("start")).isZero();
    assertThat(user.sent(check).getFirst()).contains("\"Changed\":true");

    // The new tasks run, and end within their monitor period.
    String watched =
        "{'Stack':'shop','Revision':2,'Dialect':'compose','State':'progressing','Services':[{'Name':'shop_web','State':'converged'}]}";
    user.answer("status", json(200, watched), json(200, watched), Session.status(2, "failed"));
    assertThat(user.type("start")).isEqualTo(Exit.FAILED);
  }

  @Test
  void a_restart_that_was_rolled_back_has_failed() {
    user.answer("progress", both("converged"));
    String rolledBack = services(",'UpdateStatus':{'State':'rollback_completed'}");
    user.answer("/services", rolledBack);
    assertThat(user.type("restart web")).as("an earlier rollback").isZero();
    user.answer("/services", services(""), services(""), rolledBack);
    assertThat(user.type("restart web")).isEqualTo(Exit.FAILED);
  }

  @Test
  void down_keeps_volumes_and_a_network_in_use() {
    assertThat(user.type("down")).isZero();
    assertThat(user.requests)
        .containsSubsequence("POST stop", "DELETE /services/" + "d".repeat(25));
    assertThat(user.err).contains("network shop_default stays: is in use");
    assertThat(user.sent(REMOVAL)).isEmpty();
  }

  @Test
  void only_down_v_deletes_the_kept_logs_and_only_after_the_services() {
    assertThat(user.type("down")).isZero();
    assertThat(user.sent("logs")).isEmpty();

    user.requests.clear();
    assertThat(user.type("down -v --yes")).isZero();
    assertThat(user.requests)
        .containsSubsequence("DELETE /services/" + "d".repeat(25), "DELETE logs");
    assertThat(user.out).contains("Removed the kept logs.");
  }

  @Test
  void volumes_are_listed_and_need_consent() {
    assertThat(user.type("down -v")).isEqualTo(Exit.REFUSED);
    assertThat(user.out)
        .isEqualTo(
            """
            volume theirs on n1 stays: it is external
            volume shop_dir on n1 stays: its files are in /srv/d
            volume shop_shared on n1 stays: blog_web uses it
            This deletes the stack with its logs, and for good the data in:
              volume shop_data on n1
              volume shop_pg-3 on n1
              volume shop_db.1.x-0123456789ab on n1
            """);
    user.onTerminal = true;
    user.input = "n\n";
    assertThat(user.type("down -v")).isEqualTo(Exit.REFUSED);
    assertThat(user.requests).allMatch(request -> request.startsWith("GET "));
    assertThat(user.type("down -v --yes")).isZero();
    assertThat(user.sent(REMOVAL)).hasSize(3);
  }

  @Test
  void the_file_spares_a_volume_and_names_those_of_a_removed_stack() throws IOException {
    String file =
        "services: {db: {image: a, profiles: [x], volumes: ['data:/d']}}\nvolumes: {data: %s}";
    user.file("compose.yaml", file.formatted("{external: true, name: shop_data}"));
    user.type("down -v --yes");
    assertThat(user.out).contains("volume shop_data on n1 stays: it is external");

    user.answer("/services", json(200, "[]"));
    user.file("compose.yaml", file.formatted("{}"));
    user.answer(Paths.LOCAL_VOLUMES, volumes("'n2 is Down'", row("shop_data", "shop_db")));
    assertThat(user.type("down -v --yes")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.out).contains("Removed volume shop_data on n1.");
    assertThat(user.err).contains("n2 is Down", "volumes may be left");
  }
}
