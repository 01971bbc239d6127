package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands as root on a data directory in which another user can plant symlinks. */
class ForeignDirectoryIT {
  private static final String TASK = "0123456789abcdefghijklmno";

  /** Each test has its own network namespace and its own /run, which holds all its files. */
  private static final String SETTING =
      """
      mount -t tmpfs -o mode=755 scene /run && cd /run || exit
      mkdir -p data/agent roots/tasks/$TASK roots/tasks/other roots/tmp/other
      clean() { "$WAGGLE" clean --force --data-dir /run/data --engine unix:///run/none.sock; }
      give() { chown -hR 4711 "$@"; }
      """;

  @BeforeAll
  static void needsRoot() throws IOException {
    Hosts.assumePossible();
  }

  private static String scene(String script) {
    Command.Answer answer =
        new Command(
                List.of("unshare", "--net", "--mount", "bash", "-c", SETTING + script),
                Map.of(
                    "TASK", TASK,
                    "WAGGLE", Path.of(System.getProperty("waggle.root"), "bin/waggle").toString(),
                    "WAGGLE_HOME", System.getProperty("waggle.node.dir")))
            .run();
    return answer.output() + answer.errors();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ln -s /run/roots/tasks data/agent/tasks; give data",
        "ln -s /run/roots/tasks data/agent/tasks; give data/agent",
        "rmdir data/agent; ln -s /run/roots data/agent; give data/agent",
        "mkdir -p data/agent/tasks/$TASK waggle; ln -s /run/roots/tasks waggle/x; give data"
      })
  void clean_deletes_nothing_of_root_that_a_link_leads_to(String planted) {
    assertThat(scene(planted + "; clean; ls -d roots/tasks/*/"))
        .contains("roots/tasks/" + TASK + "/\nroots/tasks/other/");
  }

  @Test
  void clean_ends_and_deletes_the_tasks_of_that_user_and_no_process_of_root() {
    assertThat(
            scene(
                """
                mkdir -p data/agent/tasks/$TASK; touch data/agent/tasks/$TASK/log; give data
                WAGGLE_TASK_ID=$TASK sleep 600 & roots=$!
                WAGGLE_TASK_ID=$TASK setpriv --reuid 4711 --regid 4711 --clear-groups sleep 600 & own=$!
                until [ "$(cat /proc/$own/comm /proc/$roots/comm | uniq)" = sleep ]; do sleep 0.1; done
                clean
                kill $own $roots
                wait $own; echo "own $?"; wait $roots; echo "root's $?"
                echo "left: [$(ls data/agent/tasks)]"
                """))
        .contains("this host is clean", "own 137", "root's 143", "left: []");
  }

  @Test
  void clean_trusts_the_owner_of_the_program_as_the_node_does() {
    assertThat(
            scene(
                """
                cp -r "${WAGGLE%/*}" bin; WAGGLE=/run/bin/waggle; give bin data
                mkdir -p data/agent/tasks/$TASK; touch data/agent/tasks/$TASK/log
                clean; echo "left: [$(ls data/agent/tasks)]"
                """))
        .contains("this host is clean", "left: []");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ln -s /run/roots/tmp data/tmp; give data",
        "ln -s /run/roots/tmp data/tmp; give data/tmp",
        "rm -r data; ln -s /run/roots data; give data"
      })
  void a_node_of_root_refuses_it(String planted) {
    assertThat(
            scene(
                planted
                    + "; timeout 60 \"$WAGGLE\" node --data-dir /run/data --runtime process"
                    + "; ls -d roots/tmp/*/"))
        .contains("belongs to another user", "roots/tmp/other/\n");
  }
}
