package dev.waggle.cli.stack;

import static dev.waggle.cli.stack.Session.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.api.Exit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stack restore} at a scripted manager. Its runs list, read and copy, in this order. */
class CopyCommandTest {

  private static final String TASK = "t".repeat(25);
  private static final String RESTORE = "restore --stack copy";
  private static final String PLAN =
      "{'Parts':[{'Target':'copy_db','Job':'shop_backup','Hosts':['shop_backup']}],'Stopped':['copy_web'],'Started':[%s]}";

  private Session user;

  @BeforeEach
  void deploy(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.stack = "copy";
    user.answer("status", Session.status(1, "converged"));
    user.answer("restore/plan", json(200, PLAN.formatted("'copy_web'")));
    user.answer("restore", json(200, PLAN.formatted("'copy_web'")));
    user.answer(
        "/services",
        json(200, "[{'ID':'%s','Spec':{'Name':'copy_web'}}]".formatted("w".repeat(25))));
    user.answer("stop", json(200, "{'Services':['copy_web']}"));
    user.answer("start", json(200, "{'Services':['copy_web']}"));
    String part = "[{'Name':'copy_web','State':'converged','Ready':1,'Wanted':1,'Reasons':[%s]}]";
    user.answer("progress", json(200, part.formatted("'stopped'")), json(200, part.formatted("")));
    for (String route :
        List.of(
            "/waggle/v1/runs/JOB/create",
            "/waggle/v1/runs/JOB/start/" + TASK,
            "/services/JOB",
            "restore/run",
            "/waggle/v1/sites/check/copy")) {
      user.answer(route, json(200, "{}"));
    }
    String list = "[{\"id\":\"0123abcdef\",\"time\":\"2027-01-03T14:35:16.5Z\"}]";
    String attached = "HTTP/1.1 101 UPGRADED\r\n\r\n";
    user.answer(
        "/containers/JOB/attach",
        attached + "\1" + "\0".repeat(6) + (char) list.length() + list,
        attached);
    runsEndWith(0, 0, 0);
  }

  private void runsEndWith(int... codes) {
    List<String> tasks = new ArrayList<>();
    List<String> containers = new ArrayList<>();
    for (int code : codes) {
      for (String state :
          code == 0 ? List.of("ready", "running", "complete") : List.of("ready", "running")) {
        tasks.add(
            json(
                200,
                "[{'ID':'%s','DesiredState':'running','Status':{'State':'%s'}}]"
                    .formatted(TASK, state)));
      }
      String exited = json(200, "{'State':{'Status':'exited','ExitCode':%d}}".formatted(code));
      containers.addAll(List.of(exited, exited));
    }
    user.answer("/tasks", tasks.toArray(String[]::new));
    user.answer("/containers/JOB/json", containers.toArray(String[]::new));
  }

  @Test
  void it_shows_and_reads_the_snapshot_then_stops_copies_and_starts() {
    assertThat(user.type(RESTORE + " --yes")).as(user.err).isZero();

    assertThat(user.out).contains("copy_db: snapshot 0123abcd of 2027-01-03T14:35:16Z");
    assertThat(user.requests)
        .containsSubsequence(
            "POST /waggle/v1/runs/JOB/create",
            "POST /waggle/v1/runs/JOB/create",
            "POST restore",
            "GET progress",
            "POST restore/run",
            "DELETE /services/JOB",
            "POST start");
    assertThat(user.sent("restore/run").getFirst())
        .contains("\"From\":\"shop\"", "[\"copy_db\"]", "0123abcdef");
    assertThat(user.sent("start")).containsExactly("{\"Services\":[\"copy_web\"]}");
  }

  @Test
  void nothing_changes_without_consent_or_with_an_unreadable_snapshot() {
    assertThat(user.type(RESTORE)).isEqualTo(Exit.REFUSED);
    assertThat(user.err).contains("--yes");

    runsEndWith(0, 1);
    assertThat(user.type(RESTORE + " --yes")).isEqualTo(Exit.REFUSED);
    assertThat(user.err).contains("cannot read the snapshot");
    assertThat(user.requests).doesNotContain("POST restore", "POST stop");
  }

  @Test
  void a_failed_copy_starts_nothing() {
    runsEndWith(0, 0, 1);

    assertThat(user.type(RESTORE + " --yes")).isEqualTo(Exit.FAILED);
    assertThat(user.err).contains("copy into copy_db has failed", "run this command again");
    assertThat(user.requests).doesNotContain("POST start");
  }

  @Test
  void what_waits_for_other_data_is_not_started() {
    user.answer("restore", json(200, PLAN.formatted("")));

    assertThat(user.type(RESTORE + " --yes db")).isEqualTo(Exit.FAILED);
    assertThat(user.err).contains("wait for other data");
    assertThat(user.requests).contains("POST restore/run").doesNotContain("POST start");
  }
}
