package dev.waggle.cli.stack.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverrideFileTest {
  private static final String OVERRIDE = "compose.override.yaml";
  private static final String DEPLOYED = "'Overrides':['" + OVERRIDE + "']";
  private static final String CHOSEN = DEPLOYED + ",'Compose':['compose.yaml','" + OVERRIDE + "']";
  private final Session user;

  OverrideFileTest(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.file(OVERRIDE, "services: {web: {ports: ['5432:5432']}}");
    user.file(".gitignore", OVERRIDE);
    shell("git init -q");
    stackHas("'Id':''");
  }

  private void shell(String line) throws IOException {
    assertThat(
            new ProcessBuilder("sh", "-c", line)
                .directory(user.project.toFile())
                .start()
                .onExit()
                .join()
                .exitValue())
        .isZero();
  }

  private void stackHas(String names) {
    user.answer(
        "defaults", Session.json(200, "{'Dialect':'compose','Rules':1,'Kept':{" + names + "}}"));
  }

  private DeployRequest deploy(String options) {
    assertThat(user.type("deploy" + options)).as(user.err).isZero();
    return user.deploys().getFirst();
  }

  @Test
  void an_ignored_one_is_refused_until_it_is_named_or_left_out() {
    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.sent("plan")).isEmpty();
    String[] advice = user.err.split("\"", -1);
    assertThat(deploy(" " + advice[1]).files()).containsOnlyKeys("compose.yaml");
    assertThat(deploy(" " + advice[3]).files()).containsKey(OVERRIDE);
    stackHas("'Compose':['compose.yaml']");
    assertThat(deploy("").files()).containsOnlyKeys("compose.yaml");
  }

  @Test
  void one_that_is_tracked_or_deployed_passes() throws IOException {
    stackHas(DEPLOYED);
    assertThat(deploy("").files()).containsKey(OVERRIDE);
    stackHas("'Id':''");
    shell("git add -f " + OVERRIDE);
    assertThat(deploy("").files()).containsKey(OVERRIDE);
  }

  @Test
  void a_checkout_that_lacks_it_keeps_it() throws IOException {
    Input kept = new Input(Input.Kind.FILE, OVERRIDE);
    shell("rm " + OVERRIDE);
    stackHas(DEPLOYED);
    assertThat(deploy("").keep()).containsExactly(kept);
    shell("rm .gitignore");
    assertThat(deploy("").keep()).isEmpty();
    stackHas(CHOSEN);
    assertThat(deploy("").keep()).containsExactly(kept);
    assertThat(deploy(" --only web").files()).doesNotContainKey(OVERRIDE);
  }

  @Test
  void one_that_a_commit_deletes_is_not_kept() throws IOException {
    String commit = " && git -c user.name=a -c user.email=a@b commit -qm m";
    shell("rm .gitignore && git add ." + commit + " && git rm -q " + OVERRIDE + commit);
    stackHas(CHOSEN);
    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.err).contains(OVERRIDE);
  }
}
