package dev.waggle.manager.adapter.gate.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.http.RequestPath;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutesTest {
  private static final Caller LOCAL = new Caller.Local(0, 1);
  private static final Caller MANAGER = new Caller.Node("m", Caller.Role.MANAGER, "c");
  private static final Caller WORKER = new Caller.Node("w", Caller.Role.WORKER, "c");
  private static final Caller UNAUTHENTICATED = new Caller.Anonymous("10.0.0.9");

  private static final Caller VISITOR =
      new Caller.Visitor("127.0.0.1", new Route.Refused(401, "no session"));

  /** At the console: a request, the lowest role that may send it, and where it is served. */
  private static final List<List<String>> AT_CONSOLE =
      """
      GET    /                                    any           H
      GET    /ui/                                 any           H
      GET    /ui/pages/a.js                       any           H
      POST   /ui/x                                none          -
      POST   /waggle/v1/console/session           any           H
      GET    /waggle/v1/console/session           viewer        H
      DELETE /waggle/v1/console/session           viewer        H
      POST   /waggle/v1/console/links             administrator H
      GET    /waggle/v1/console/sessions          administrator H
      DELETE /waggle/v1/console/sessions/x        administrator H
      POST   /waggle/v1/console/changes           none          -
      GET    /waggle/v1/view/services/x           viewer        H
      POST   /waggle/v1/view/services             none          -
      GET    /waggle/v1/past/overview?at=1        viewer        H
      GET    /waggle/v1/history                   viewer        H
      GET    /waggle/v1/events                    administrator H
      GET    /waggle/v1/openapi                   viewer        H
      GET    /waggle/v1/tasks/x/explain           administrator L
      GET    /waggle/v1/services/x/compose        administrator L
      GET    /waggle/v1/services/x/explain        viewer        L
      GET    /waggle/v1/settings                  viewer        L
      GET    /waggle/v1/local-volumes             administrator L
      GET    /waggle/v1/sites                     viewer        H
      POST   /waggle/v1/sites/check/shop          none          -
      GET    /waggle/v1/usage                     viewer        L
      GET    /waggle/v1/rebalance                 viewer        L
      GET    /waggle/v1/outages                   viewer        L
      POST   /waggle/v1/plan                      viewer        L
      POST   /waggle/v1/what-if                   viewer        L
      GET    /services/x/logs?follow=1            viewer        L
      GET    /v1.41/tasks/x/logs                  viewer        L
      GET    /services/logs                       administrator L
      DELETE /services/x/logs                     administrator L
      POST   /waggle/v1/services/x/update         operator      L
      POST   /waggle/v1/nodes/x/update            operator      L
      POST   /waggle/v1/services/x/y/update       none          -
      GET    /waggle/v1/stacks/x/status           viewer        L
      GET    /waggle/v1/stacks/x/revisions        viewer        L
      GET    /waggle/v1/stacks/x/changes          viewer        L
      GET    /waggle/v1/stacks/x/logs             viewer        H
      GET    /waggle/v1/services/x/logs           viewer        H
      DELETE /waggle/v1/stacks/x/logs             administrator L
      GET    /waggle/v1/stacks/x/changes/details  administrator L
      GET    /waggle/v1/stacks/x/revisions/1      administrator L
      GET    /waggle/v1/stacks/x/values           administrator L
      GET    /waggle/v1/stacks/x/values/content   none          -
      GET    /waggle/v1/stacks/x/export           administrator L
      POST   /waggle/v1/stacks/x/plan             administrator L
      POST   /waggle/v1/stacks/x/deploy           administrator L
      POST   /waggle/v1/stacks/x/rollback         administrator L
      POST   /waggle/v1/stacks/x/stop             administrator L
      POST   /waggle/v1/stacks/x/start            administrator L
      POST   /waggle/v1/stacks/x/restart          administrator L
      POST   /waggle/v1/stacks/x/restore/run      administrator L
      GET    /waggle/v1/stacks/x/progress         administrator L
      POST   /waggle/v1/stacks/x/rollback/plan    administrator L
      POST   /waggle/v1/apply                     administrator L
      POST   /waggle/v1/secrets/x/replace         administrator L
      POST   /waggle/v1/configs/x/replace         administrator L
      POST   /waggle/v1/settings                  administrator L
      GET    /waggle/v1/clients                   administrator L
      DELETE /waggle/v1/clients/x                 administrator L
      POST   /waggle/v1/clients                   none          -
      POST   /waggle/v1/backup                    none          -
      POST   /waggle/v1/local/restore             none          -
      POST   /waggle/v1/local/restore/rehearsal   none          -
      POST   /waggle/v1/local/rejoin              none          -
      POST   /waggle/v1/followed                  none          -
      GET    /services/x                          administrator L
      POST   /services/x/update                   administrator L
      POST   /nodes/x/update                      administrator L
      GET    /tasks                               administrator L
      POST   /secrets/create                      administrator L
      GET    /configs/x                           administrator L
      GET    /networks?scope=local                administrator L
      POST   /networks/x/connect                  none          -
      GET    /swarm                               none          -
      GET    /swarm/unlockkey                     none          -
      POST   /swarm/init                          none          -
      POST   /swarm/join                          none          -
      POST   /swarm/leave                         none          -
      POST   /swarm/unlock                        none          -
      GET    /_ping                               none          -
      GET    /version                             none          -
      GET    /info                                none          -
      GET    /events                              none          -
      GET    /waggle/v1/ca                        none          -
      POST   /waggle/v1/join                      none          -
      POST   /waggle/v1/renew                     none          -
      POST   /waggle/v1/images                    none          -
      POST   /waggle/v1/images/upload             none          -
      POST   /waggle/v1/images/changes            none          -
      POST   /waggle/v1/local-data/removal        none          -
      POST   /waggle/v1/local-data/reset          none          -
      POST   /waggle/v1/local-data/node-reset     none          -
      POST   /waggle/v1/local-data/recovery       none          -
      POST   /waggle/v1/local-data/reuse           none          -
      POST   /waggle/v1/volume-move               none          -
      POST   /waggle/v1/volume-move/changes       none          -
      GET    /waggle/v1/images/copy               none          -
      GET    /waggle/v1/agent/images/x/y          none          -
      POST   /waggle/v1/agent/session             none          -
      GET    /waggle/v1/raft/epoch                none          -
      GET    /waggle/v1/raft/probe                none          -
      POST   /waggle/v1/seat/take                 none          -
      GET    /waggle/v1/local/x                   none          -
      GET    /waggle/v1/unknown                   none          -
      GET    /health                              none          -
      GET    /metrics                             none          -
      GET    /openapi                             none          -
      GET    /containers/json                     none          -
      POST   /containers/x/exec                   none          -
      GET    /agent/x                             none          -
      """
          .lines()
          .map(line -> List.of(line.split(" +")))
          .toList();

  private static Caller consoleUser(ConsoleRole role) {
    return new Caller.ConsoleUser(
        "anna", role, new ConsoleSessionId("s".repeat(25)), "host1", false);
  }

  /** H here, L at the leader, E at the engine, - refused with 403. */
  private static String letter(Caller caller, String method, String target) {
    Route route = Routes.of(caller, method, target, Routes.Preference.NOTHING);
    if (route instanceof Route.Refused refused) {
      assertThat(refused.status()).isEqualTo(403);
      return "-";
    }
    return route instanceof Route.Here ? "H" : route instanceof Route.AtLeader ? "L" : "E";
  }

  @ParameterizedTest
  @CsvSource({
    // method, target, local, manager, worker, unauthenticated
    "GET,    /_ping,                    H, H, -, -",
    "HEAD,   /v1.41/_ping,              H, H, -, -",
    "GET,    /version,                  H, H, -, -",
    "GET,    /info,                     H, H, -, -",
    "GET,    /swarm,                    L, L, -, -",
    "POST,   /swarm/update?version=3,   L, L, -, -",
    "GET,    /v1.24/swarm/unlockkey,    L, L, -, -",
    "POST,   /v1.24/swarm/init,         H, -, -, -",
    "POST,   /swarm/join,               H, -, -, -",
    "POST,   /swarm/leave?force=1,      H, -, -, -",
    "POST,   //swarm//leave,            H, -, -, -",
    "POST,   /swarm/%6ceave,            H, -, -, -",
    "POST,   /swarm/unlock,             H, -, -, -",
    "GET,    /nodes,                    L, L, -, -",
    "POST,   /nodes/x/update,           L, L, -, -",
    "POST,   /services/create,          L, L, -, -",
    "GET,    /services/x/logs?follow=1, L, L, -, -",
    "GET,    /tasks/x/logs,             L, L, -, -",
    "DELETE, /v1.51/secrets/x,          L, L, -, -",
    "GET,    /configs,                  L, L, -, -",
    "GET,    /networks/x?scope=swarm,   E, L, -, -",
    "GET,    /networks/x,               E, L, -, -",
    "DELETE, /networks/x?scope=swarm,   E, L, -, -",
    "GET,    /servicesx,                E, -, -, -",
    "GET,    /waggle/v1/ca,             H, H, H, H",
    "POST,   /waggle/v1/ca,             L, L, -, -",
    "POST,   /waggle/v1/join,           L, L, L, L",
    "GET,    /waggle/v1/join,           L, L, -, -",
    "POST,   /waggle/v1/join/x,         L, L, -, -",
    "POST,   /waggle/v1/renew,          L, L, L, -",
    "GET,    /waggle/v1/agent/session,  H, H, H, -",
    "POST,   /waggle/v1/images,         H, -, -, -",
    "GET,    /waggle/v1/images/upload,  H, -, -, -",
    "POST,   /waggle/v1/images/upload,  H, -, -, -",
    "GET,    /waggle/v1/images,         L, L, -, -",
    "DELETE, /waggle/v1/images,         L, L, -, -",
    "POST,   /waggle/v1/images/changes, L, L, -, -",
    "POST,   /waggle/v1/local-data/removal, L, L, -, -",
    "POST,   /waggle/v1/volume-move,    H, -, -, -",
    "POST,   /waggle/v1/volume-move/changes, L, L, -, -",
    "GET,    /waggle/v1/images/copy,    H, H, -, -",
    "GET,    /waggle/v1/agent/images/x/y, H, H, H, -",
    "GET,    /waggle/v1/agentx,         L, L, -, -",
    "GET,    /waggle/v1/raft/epoch,     H, H, H, -",
    "GET,    /waggle/v1/raft/probe,     H, H, -, -",
    "POST,   /waggle/v1/raft/x,         H, H, -, -",
    "GET,    /waggle/v1/local/x,        H, -, -, -",
    "GET,    /waggle/v1/history,        H, H, -, -",
    "GET,    /waggle/v1/settings,       L, L, -, -",
    "POST,   /waggle/v1/ingress/enlarge, L, L, -, -",
    "POST,   /waggle/v1/console/links,  H, -, -, -",
    "POST,   /waggle/v1/console/session, H, -, -, -",
    "GET,    /waggle/v1/console/sessions, H, -, -, -",
    "POST,   /waggle/v1/console/changes, L, L, -, -",
    "GET,    /waggle/v1/view/nodes,     H, H, -, -",
    "GET,    /ui/,                      E, -, -, -",
    "GET,    /health/ready,             H, -, -, -",
    "GET,    /metrics?scope=base,       H, -, -, -",
    "GET,    /openapi,                  H, -, -, -",
    "GET,    /containers/json,          E, -, -, -",
    "GET,    /v1.41/images/a%2Fb/json,  E, -, -, -",
    "GET,    /networks,                 E, L, -, -",
    "GET,    /events,                   H, -, -, -",
    "GET,    /waggle/v1/events,         H, -, -, -",
    "GET,    /volumes,                  E, -, -, -",
    "POST,   /session,                  E, -, -, -",
    "GET,    /,                         E, -, -, -",
    "GET,    /v1.41,                    E, -, -, -",
    "GET,    /agent/x,                  E, -, -, -",
    "GET,    /vabc/services,            E, -, -, -"
  })
  void the_table_says_who_gets_where(
      String method,
      String target,
      String local,
      String manager,
      String worker,
      String unauthenticated) {
    assertThat(letter(LOCAL, method, target)).as("local").isEqualTo(local);
    assertThat(letter(MANAGER, method, target)).as("manager").isEqualTo(manager);
    assertThat(letter(WORKER, method, target)).as("worker").isEqualTo(worker);
    assertThat(letter(UNAUTHENTICATED, method, target)).as("stranger").isEqualTo(unauthenticated);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://x/_ping",
        "*",
        "x:443",
        "",
        "/%5fping",
        "/v1.41/%5fping",
        "/%76%31/services",
        "/services/..",
        "/services/../containers/json",
        "/services/%2e%2e/x",
        "/services/%2E./x",
        "/services/./x",
        "/services/a%2f..%2fb",
        "/services/..;x/y",
        "/services/x;y=z",
        "/services/..%5cx",
        "/services/a\\b",
        "/services/a%00b",
        "/services/a%0d%0ab",
        "/services/%zz",
        "/services/%4",
        "/services/%ff",
        "/services#x"
      })
  void targets_that_two_servers_could_read_in_two_ways_are_refused(String target) {
    for (Caller caller : new Caller[] {LOCAL, MANAGER, WORKER, UNAUTHENTICATED}) {
      assertThat(Routes.of(caller, "GET", target, Routes.Preference.NOTHING))
          .isInstanceOfSatisfying(
              Route.Refused.class, refused -> assertThat(refused.status()).isEqualTo(400));
    }
  }

  @Test
  void each_role_gets_its_rows_and_no_other() {
    for (List<String> line : AT_CONSOLE) {
      boolean open = line.get(2).equals("any");
      assertThat(Routes.of(VISITOR, line.get(0), line.get(1), Routes.Preference.NOTHING))
          .as("%s", line)
          .isEqualTo(open ? new Route.Here() : new Route.Refused(401, "no session"));
      for (ConsoleRole role : ConsoleRole.values()) {
        open |= line.get(2).equals(role.apiName());
        assertThat(letter(consoleUser(role), line.get(0), line.get(1)))
            .as("%s for %s", line, role)
            .isEqualTo(open ? line.get(3) : "-");
      }
    }
  }

  @Test
  void every_row_of_the_table_is_tried_for_the_console() {
    List<Routes.Row> deciding =
        AT_CONSOLE.stream()
            .map(line ->
                Routes.TABLE.stream()
                    .filter(row ->
                        row.matches(line.get(0), RequestPath.ofRouted(line.get(1)).segments()))
                    .findFirst()
                    .orElseThrow())
            .toList();
    assertThat(deciding).containsAll(Routes.TABLE);
  }

  @Test
  void no_row_leads_a_person_to_the_engine_or_the_swarms_own_routes() {
    for (Routes.Row row : Routes.TABLE) {
      String path = "/" + String.join("/", row.path()) + (row.isPrefix() ? "/x" : "");
      for (String method : List.of("GET", "HEAD", "POST", "PUT", "DELETE")) {
        assertThat(letter(consoleUser(ConsoleRole.ADMINISTRATOR), method, path))
            .as("%s %s", method, path)
            .matches(path.startsWith("/swarm") ? "-" : "[-HL]");
      }
    }
  }

  @Test
  void a_person_reads_stale_but_cannot_hide_a_slash() {
    Caller viewer = consoleUser(ConsoleRole.VIEWER);
    assertThat(Routes.of(viewer, "GET", "/waggle/v1/settings", Routes.Preference.STALE_READ))
        .isEqualTo(new Route.Here());
    assertThat(Routes.of(viewer, "GET", "/services/a%2Fb/logs", Routes.Preference.NOTHING))
        .isEqualTo(new Route.Refused(400, "the path must not contain an encoded /"));
  }

  @Test
  void a_remote_client_makes_no_link() {
    assertThat(letter(new Caller.Client("ci", "k"), "POST", "/waggle/v1/console/links"))
        .isEqualTo("-");
  }

  @Test
  void a_stale_read_stays_here() {
    assertThat(Routes.of(LOCAL, "GET", "/services", Routes.Preference.STALE_READ))
        .isEqualTo(new Route.Here());
    assertThat(Routes.of(LOCAL, "POST", "/services/create", Routes.Preference.STALE_READ))
        .as("nothing is written without the leader")
        .isEqualTo(new Route.AtLeader(true));
    assertThat(Routes.of(LOCAL, "GET", "/containers/json", Routes.Preference.STALE_READ))
        .isEqualTo(new Route.AtEngine());
    assertThat(Routes.of(WORKER, "GET", "/services", Routes.Preference.STALE_READ))
        .isInstanceOf(Route.Refused.class);
  }

  @Test
  void only_an_agents_requests_are_relayed() {
    assertThat(Routes.of(WORKER, "GET", "/waggle/v1/agent/x", Routes.Preference.RELAY))
        .isEqualTo(new Route.AtLeader(false));
    assertThat(Routes.of(LOCAL, "GET", "/info", Routes.Preference.RELAY))
        .isEqualTo(new Route.Here());
    assertThat(Routes.of(WORKER, "GET", "/services", Routes.Preference.RELAY))
        .isInstanceOf(Route.Refused.class);
  }
}
