package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.cli.Typed;
import dev.waggle.cli.command.Caller;
import dev.waggle.cli.local.GitCommit;
import dev.waggle.model.values.GitHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The message of a deploy, with the real git. */
class GitCommitTest {
  private final Session user;

  GitCommitTest(@TempDir Path home) throws Exception {
    user = new Session(home);
    user.environment.put("PATH", System.getenv("PATH"));
    user.environment.put("GIT_CEILING_DIRECTORIES", home.getParent().toString());
    shell("git config --global user.name Anna; git config --global user.email anna@example.com");
    shell("git init -q; git add .; git commit -qm 'Open the shop'");
  }

  private String shell(String script) throws IOException, InterruptedException {
    ProcessBuilder sh = new ProcessBuilder("sh", "-ec", script).directory(user.project.toFile());
    sh.environment().clear();
    sh.environment().putAll(user.environment);
    Process process = sh.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private String message(String line) {
    assertThat(user.type(line)).as(user.err).isZero();
    return user.deploys().getFirst().message();
  }

  private String described(Duration limit) {
    Caller caller = Typed.caller(user.project, user.project, user.environment);
    return new GitCommit(caller, user.project, limit).describe().join();
  }

  @Test
  void a_deploy_names_the_commit_and_marks_uncommitted_changes() throws Exception {
    String hash = shell("git rev-parse --short HEAD");
    shell("touch -t 200101010000 compose.yaml");
    assertThat(message("deploy")).isEqualTo(hash + " Open the shop (Anna)");
    user.file("new.conf", "");
    assertThat(message("deploy")).isEqualTo(hash + "-dirty Open the shop (Anna)");
  }

  private GitHead head(String line) {
    user.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':2,'Kept':{}}"));
    assertThat(user.type(line)).as(user.err).isZero();
    return user.deploys().getFirst().head().orElseThrow();
  }

  @Test
  void ancestry_tells_the_older_commit_and_in_a_shallow_clone_the_time_does() throws Exception {
    assertThat(user.type("deploy --no-prune")).isZero();
    assertThat(user.sent("deploy").getFirst()).as("to 0.6").doesNotContain("Head", "NoPrune");
    GitHead.Commit first = head("deploy").commit();
    shell("GIT_COMMITTER_DATE='2001-01-01 12:00' git commit -q --allow-empty -m 'Wrong clock'");
    GitHead second = head("deploy -m mine");
    assertThat(second.isOlderThan(first)).isFalse();

    shell("git checkout -q HEAD~1");
    assertThat(head("deploy").isOlderThan(second.commit())).isTrue();
    assertThat(head("deploy").isOlderThan(first)).isFalse();
    GitHead.Commit unknown = new GitHead.Commit("f".repeat(40), first.time().plusSeconds(1));
    assertThat(head("deploy").isOlderThan(unknown)).isTrue();
    assertThat(head("deploy --allow-older").allowOlder()).isTrue();
  }

  @Test
  void a_typed_message_wins_even_if_it_is_empty_and_a_rollback_has_none() {
    assertThat(message("deploy -m mine")).isEqualTo("mine");
    assertThat(message("deploy --message=")).isEmpty();
    user.answer("rollback/plan", Session.plan("r", Session.WEB));
    user.answer("rollback", Session.stored(2));
    assertThat(user.type("rollback shop -d")).isZero();
    assertThat(user.sent("rollback")).singleElement().asString().doesNotContain("Open the shop");
  }

  @Test
  void the_repository_is_that_of_the_compose_file_and_must_have_its_directory() throws Exception {
    shell("mkdir ../other inner; cp compose.yaml ../other; cp compose.yaml inner");
    user.environment.put("GIT_DIR", user.project + "/.git");
    assertThat(message("deploy shop -c ../other/compose.yaml")).isEmpty();
    assertThat(message("deploy shop -c inner/compose.yaml")).isEmpty();
    assertThat(user.err).isEmpty();
  }

  @Test
  void an_odd_subject_becomes_one_short_line_of_text() throws Exception {
    shell(
        """
        git config i18n.commitEncoding latin1
        git commit -q --allow-empty -m "$(printf 'caf\\351\\033[2J%0900d' 0)"
        """);
    assertThat(described(Duration.ofMinutes(1))).matches("\\w+ café \\[2J0+…").hasSizeLessThan(500);
  }

  @Test
  void no_program_of_the_repository_runs_and_its_index_stays() throws Exception {
    shell(
        """
        hook=$PWD/.git/hooks/post-index-change
        mkdir -p .git/hooks .git/info
        printf '#!/bin/sh\\ntouch ../ran\\ncat\\n' >"$hook"; chmod +x "$hook"
        git config core.fsmonitor "$hook"
        git config filter.own.clean "$hook"; git config filter.own.required true
        echo '* filter=own' >.git/info/attributes
        touch -t 200101010000 compose.yaml; cp .git/index ../index
        """);
    assertThat(message("deploy")).matches("\\w+ Open the shop \\(Anna\\)");
    shell("git config filter.a=b.clean 'touch ../ran'; echo '* filter=a=b' >.git/info/attributes");
    assertThat(message("deploy")).isEmpty();
    shell("test ! -e ../ran; cmp .git/index ../index");
  }

  @Test
  void a_git_that_hangs_is_ended_and_gives_no_message() throws Exception {
    Files.delete(user.project.resolve(".git/config"));
    shell("mkfifo .git/config");
    assertThat(described(Duration.ofMillis(200))).isEmpty();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            ProcessHandle.current()
                .children()
                .noneMatch(child -> child.info().command().orElse("").endsWith("/git")));
  }
}
