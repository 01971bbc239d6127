package dev.waggle.cli.volume;

import static dev.waggle.cli.stack.Session.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoverCommandTest {
  private static final String RECOVERY = "/waggle/v1/local-data/recovery";
  private static final String RUN = "/waggle/v1/runs/JOB/";
  private static final String NODE = "n".repeat(25);
  private static final String TASK = "t".repeat(25);
  private static final String SNAPSHOTS =
      """
      [{"time":"2026-01-02T04:10:00.5+01:00","id":"bbbb","hostname":"shop_backup","tags":["1-5"]},
       {"time":"2026-01-02T03:00:00Z","id":"aaaa"},
       {"time":"2026-01-02T03:11:00Z","id":"cccc"},
       {"time":"2026-01-02T03:11:00Z","id":"dddd","tags":["incomplete"],"original":"cccc"}]\
      """
          .replaceAll("\\s", "");

  @TempDir Path home;
  private Session user;

  @BeforeEach
  void lost() throws IOException {
    user = new Session(home);
    user.group = "volume";
    for (String route :
        List.of(
            RUN + "create",
            RUN + "start/" + TASK,
            "/services/JOB",
            "/nodes/" + NODE,
            "/nodes/" + NODE + "/update")) {
      user.answer(route, json(200, "{}"));
    }
    user.answer(
        "/tasks",
        Stream.generate(() -> Stream.of("ready", "running", "complete"))
            .limit(2)
            .flatMap(states -> states)
            .map(state ->
                json(
                    200,
                    "[{'ID':'%s','DesiredState':'complete','Status':{'State':'%s'}}]"
                        .formatted(TASK, state)))
            .toArray(String[]::new));
    prints(SNAPSHOTS, "");
    exits(0, 0);
    nodeIs("down");
    user.answer("/services", json(200, "[]"));
    user.answer("status", Session.status(2, "converged"));
    user.answer(
        "progress", json(200, "[{'Name':'shop_web','State':'converged','Ready':1,'Wanted':1}]"));
    siteIs("up", "passed");
    user.answer(
        RECOVERY, recovery(""), json(200, "{}"), recovery("starting"), recovery("restored"));
  }

  private void prints(String... outputs) {
    user.answer(
        "/containers/JOB/attach",
        Stream.of(outputs)
            .map(text ->
                text.chars()
                    .mapToObj(one -> "\1\0\0\0\0\0\0\1" + (char) one)
                    .collect(Collectors.joining("", "HTTP/1.1 101 UPGRADED\r\n\r\n", "")))
            .toArray(String[]::new));
  }

  private void exits(int... codes) {
    user.answer(
        "/containers/JOB/json",
        IntStream.of(codes)
            .flatMap(code -> IntStream.of(code, code))
            .mapToObj(code -> json(200, "{'State':{'Status':'exited','ExitCode':" + code + "}}"))
            .toArray(String[]::new));
  }

  private void nodeIs(String state) {
    user.answer(
        "/nodes",
        json(
            200,
            "[{'ID':'%s','Version':{'Index':7},'Spec':{'Role':'manager'},'Description':{'Hostname':'host2'},'Status':{'State':'%s'}}]"
                .formatted(NODE, state)));
  }

  private void siteIs(String state, String outcome) {
    user.answer(
        "/waggle/v1/sites/check/shop",
        json(
            200,
            "{'Sites':[{'Outcome':'%s','Site':{'Url':'https://shop.example.com','State':'%s','Answer':'200'}}]}"
                .formatted(outcome, state)));
  }

  /** Without a step it is a plan. */
  private static String recovery(String step) {
    return json(
        200,
        """
        {'NodeId':'%s','Node':'host2','DownSince':'2026-01-02T03:12:00Z','Check':'c',%s
         'Data':[{'Name':'shop_data','Stopped':['shop_web']},{'Name':'shop_pg-2','OfMember':true}],
         'Restores':[{'Job':{'Service':'shop_backup','Stack':'shop'},'Hosts':['shop_backup','shop_old'],
           'Server':'shop_db','Data':['shop_data'],'Step':'%s'%s}],
         'Awaited':[{'Service':'shop_web','Stack':'shop'}],'Stacks':['shop']}
        """
            .formatted(
                NODE,
                step.isEmpty() ? "" : "'Begun':{'At':'2026-01-02T03:30:00Z'},",
                step.isEmpty() ? "queued" : step,
                step.isEmpty()
                    ? ""
                    : ",'Snapshot':{'ID':'bbbb','TakenAt':'2026-01-02T03:10:00Z'}"));
  }

  private int recover(String more) {
    user.requests.clear();
    return user.type("recover --node host2" + more);
  }

  @Test
  void it_reads_the_newest_complete_snapshot_asks_and_ends_with_the_sites() {
    user.onTerminal = true;
    user.input = "y\n";

    assertThat(recover("")).as(user.err).isZero();

    assertThat(user.out)
        .containsSubsequence(
            "host2 is Down since 2026-01-0",
            "  shop_data  snapshot of 2026-01-0",
            ": 2 minutes are lost\n  shop_pg-2  is copied from the other members",
            "Give up the copies on host2, restore, and remove that node? [y/N]",
            "shop_data waits for shop_db",
            "shop_data is restored",
            "shop_web 1/1 converged",
            "host2 is removed")
        .endsWith("https://shop.example.com  200\n");
    assertThat(user.sent(RUN + "create")).allMatch(body -> body.contains("\"WithoutData\":true"));
    assertThat(user.sent(RUN + "create").getFirst()).contains("\"--host\",\"shop_old\"");
    assertThat(user.sent(RUN + "create").getLast()).contains("dump", "bbbb");
    assertThat(user.sent(RECOVERY).get(1)).contains("bbbb");
    assertThat(user.err).contains("the snapshot dddd of shop_backup, of 2026-01-02T03:11:00Z");
    assertThat(user.sent("/nodes/" + NODE + "/update").getFirst()).contains("worker");
    assertThat(user.requests).containsSubsequence("GET progress", "DELETE /nodes/" + NODE);
  }

  @ParameterizedTest
  @CsvSource({"12, 0, cannot list its snapshots", "0, 1, cannot read the snapshot bbbb"})
  void a_repository_that_cannot_be_read_changes_nothing(int list, int dump, String said) {
    exits(list, dump);
    assertThat(recover(" --yes --use-data shop_data")).isOne();
    assertThat(user.err).contains("nothing was changed: shop_backup " + said);
    assertThat(user.requests).doesNotContain("POST " + RECOVERY);
  }

  @Test
  void yes_is_no_consent_for_data_without_a_snapshot_and_a_script_needs_it() {
    assertThat(recover("")).isOne();
    assertThat(user.requests).doesNotContain("POST " + RECOVERY);
    exits(10); // the job has never run
    assertThat(recover(" --yes")).isOne();
    assertThat(user.out).contains("shop_backup has no complete snapshot");
    assertThat(user.err)
        .containsSubsequence("shop_backup finds no repository", "add --use-data shop_data");
    assertThat(user.requests).doesNotContain("POST " + RECOVERY);
  }

  @Test
  void after_an_interruption_at_any_request_the_status_says_whether_it_has_begun() {
    assertThat(recover(" -y")).isZero();
    List<String> all = List.copyOf(user.requests);
    for (int served = 0; served < all.size(); served++) {
      user.refusesAfter = served;
      assertThat(recover(" -y"))
          .as("at %s: %s", all.get(served), user.err)
          .isEqualTo(served <= all.indexOf("POST " + RECOVERY) ? 1 : 4);
    }
  }

  @Test
  void a_second_run_goes_on_and_keeps_a_node_that_is_back() {
    user.answer(RECOVERY, recovery("failed"), json(200, "{}"), recovery("restored"));
    nodeIs("ready");
    assertThat(recover(" -y")).as(user.err).isZero();
    assertThat(user.requests).noneMatch(one -> one.contains("JOB") || one.contains("/nodes/"));
    assertThat(user.out).contains("host2 is back");
  }

  @ParameterizedTest
  @CsvSource({
    "failed, and run this command again",
    "manual, waggle stack run --rm --stack shop backup restore --replace-all bbbb"
  })
  void data_that_is_not_back_fails_it_and_keeps_the_node(String step, String advice) {
    user.answer(RECOVERY, recovery(step));
    assertThat(recover(" -y")).isEqualTo(3);
    assertThat(user.err).contains(advice);
    assertThat(user.requests).noneMatch(one -> one.contains("/nodes"));
  }

  @Test
  void a_site_that_is_down_fails_it_whatever_the_cause() {
    siteIs("down", "warning");
    assertThat(recover(" -y")).isEqualTo(3);
  }

  @Test
  void without_a_node_it_names_those_that_are_down() {
    assertThat(user.type("recover")).isEqualTo(2);
    assertThat(user.err).contains("host2 is Down");
  }
}
