package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of the example {@code address}, in a network namespace that has only the mock. */
class AddressExampleIT {
  private static final String TOKEN = "s3cretT0ken";
  private static final String CLAIMED = "203.0.113.9 leads to host2.\nexit 0\non lo\n";

  /** Prints the lines of the mock and of the script in their order, and then the result. */
  private static final String SCENE =
      """
      ip link set lo up
      tools/hetzner_mock.py 127.0.0.1:8080 %s 203.0.113.9 \\
        host1=127.0.0.11 host2=127.0.0.12 host3=127.0.0.13 %s >>"$LOG" 2>&1 &
      mock=$!
      trap 'kill $mock' EXIT
      until grep -qs listening "$LOG"; do kill -0 $mock || exit; sleep 0.05; done
      python3 -u ../examples/address/hetzner.py >>"$LOG" 2>&1
      echo "exit $?" >>"$LOG"
      grep -v listening "$LOG"
      ip address show lo | grep -v 'scope host' | grep -q 'inet ' && echo 'on lo'
      rm "$LOG"
      """;

  @TempDir Path directory;
  private final Map<String, String> environment =
      new HashMap<>(Map.of("ADDRESS", "203.0.113.9", "SERVER", "host2", "no_proxy", "*"));
  private String token = TOKEN + "\n";

  @BeforeAll
  static void requirements() throws IOException {
    Hosts.require("python3", "unshare");
  }

  @Test
  void it_claims_once_and_waits_for_the_action() throws IOException {
    assertThat(claim("--holder host1 --seconds 1.5"))
        .isEqualTo("POST assign\nrouted to host2\n" + CLAIMED);
  }

  @Test
  void the_holder_only_configures_its_machine() throws IOException {
    assertThat(claim("--holder host2")).isEqualTo(CLAIMED);
  }

  @Test
  void it_retries_what_can_heal() throws IOException {
    assertThat(claim("--faults 429:rate_limit_exceeded,html,failed"))
        .containsSubsequence("rate_limit_exceeded", "No usable answer", "action_failed")
        .endsWith("routed to host2\n" + CLAIMED);
    assertThat(claim("--faults 423:locked,503:unavailable")).endsWith(CLAIMED);
  }

  @Test
  void after_a_lost_answer_it_waits_for_the_action_that_it_has_started() throws IOException {
    assertThat(claim("--faults lost --seconds 2"))
        .containsOnlyOnce("POST assign")
        .endsWith("routed to host2\n" + CLAIMED);
  }

  @Test
  void it_unassigns_if_the_provider_demands_that() throws IOException {
    assertThat(claim("--holder host1 --unassign-first"))
        .containsOnlyOnce("POST unassign")
        .endsWith("routed to host2\n" + CLAIMED);
  }

  @Test
  void a_retry_does_not_take_the_address_from_a_successor() throws IOException {
    assertThat(claim("--holder host1 --faults taken"))
        .containsOnlyOnce("POST assign")
        .contains("This task yields.\nexit 1\n");
  }

  @Test
  void a_refusal_is_explained_and_not_repeated() throws IOException {
    assertThat(claim("--faults 401:token_readonly"))
        .containsOnlyOnce("POST assign")
        .contains("token_readonly", "Read & Write", "exit 1");
  }

  @Test
  void a_wrong_setting_changes_nothing() throws IOException {
    environment.put("ADDRESS", "203.0.113.1");
    assertThat(claim("")).hasLineCount(2).endsWith("Correct ADDRESS.\nexit 1\n");
    environment.put("SERVER", "host");
    assertThat(claim("")).hasLineCount(2).contains("no server 'host'", "exit 1");
    token = TOKEN + "x";
    assertThat(claim("")).hasLineCount(2).contains("unauthorized", "HCLOUD_TOKEN", "exit 1");
    token = TOKEN + "\nx";
    assertThat(claim("")).hasLineCount(2).contains("HCLOUD_TOKEN", "exit 1");
  }

  private String claim(String mockOptions) throws IOException {
    environment.put("HCLOUD_ENDPOINT", "http://127.0.0.1:8080/v1");
    environment.put("LOG", directory.resolve("log").toString());
    environment.put(
        "HCLOUD_TOKEN_FILE", Files.writeString(directory.resolve("token"), token).toString());
    List<String> line =
        List.of("unshare", "--net", "bash", "-c", SCENE.formatted(TOKEN, mockOptions));
    String output = new Command(line, environment).run().required();
    assertThat(output).doesNotContain(TOKEN, "Traceback");
    return output;
  }
}
