package dev.waggle.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataCommandTest {
  private static final String COPY =
      "{\"Name\":\"data\",\"Node\":\"b\",\"NodeId\":\"id\",\"Old\":%s}";
  private static final String RESET =
      """
      {"Name":"shop_data","Node":"b","NodeId":"id","NodeIsDown":true,
       "Stopped":[{"Service":"shop_backup","Stack":"shop"},{"Service":"shop_web","Stack":"shop"},{"Service":"own"}],
       "Servers":[{"Service":"shop_db","Stack":"shop"}],"Jobs":[{"Service":"shop_backup","Stack":"shop"}]}\
      """;

  @TempDir Path home;
  private final List<String> posts = new CopyOnWriteArrayList<>();

  @Test
  void a_current_copy_needs_yes_without_a_terminal() {
    assertThat(type("rm data", 1, COPY.formatted(false))).contains("data on b", "--yes");
    assertThat(posts).isEmpty();
    type("rm -y data", 0, COPY.formatted(false));
    assertThat(posts).containsExactly("removal?name=data&node=id&current=true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rm data", "rm --yes data", "remove --old --yes --node b data"})
  void a_copy_that_was_planned_as_old_goes_only_as_such(String words) {
    assertThat(type(words, 0, COPY.formatted(true))).contains("Removed the old copy of data on b");
    assertThat(posts).containsExactly("removal?name=data&node=id&current=false");
  }

  @Test
  void a_reset_says_what_stops_before_it_asks_and_then_what_comes_next() {
    assertThat(type("reset shop_data", 1, RESET))
        .containsSubsequence("shop_backup, shop_web, own", "shop_db", "--yes");
    assertThat(posts).isEmpty();
    assertThat(type("reset shop_data --yes", 0, RESET))
        .containsSubsequence(
            "  waggle stack run --rm --stack shop backup restore\n",
            "  waggle stack start --stack shop backup web\n  docker service rollback own\n");
    assertThat(posts).containsExactly("reset?name=shop_data&node=id");
  }

  @Test
  void a_reset_advises_no_restore_without_a_backup_job() {
    assertThat(type("reset -y shop_data", 0, RESET.replaceFirst("\"Jobs\":.*]", "\"Jobs\":[]")))
        .contains("No backup job saves shop_data.")
        .doesNotContain("stack run", "Restore it now");
  }

  @Test
  void a_reset_asks_and_says_how_to_start_a_stopped_database() {
    assertThat(type("reset shop_data", 1, RESET)).contains("--yes");
    assertThat(type("reset shop_data -y", 0, RESET)).doesNotContain("service scale");
    String named =
        RESET.replace("{\"Name", "{\"StoppedServers\":[{\"Service\":\"shop_pg\"}],\"Name");
    assertThat(type("reset shop_data -y", 0, named))
        .containsSubsequence(
            "published port", "  docker service scale shop_pg=1\n", "backup restore");
  }

  @Test
  void a_reset_that_stops_nothing_does_not_ask_for_a_restore_over_a_cluster() {
    assertThat(type("reset shop_data -y", 0, RESET.replaceAll("\\[.*?]", "[]")))
        .contains("copies its data from the others")
        .doesNotContain("Restore it now");
  }

  @Test
  void a_reset_of_a_member_that_stops_its_clients_warns_of_the_restore() {
    String member = RESET.replace("{\"Name", "{\"OfMember\":true,\"Name");
    assertThat(type("reset shop_data", 1, member)).containsSubsequence("newer", "--yes");
    assertThat(type("reset shop_data -y", 0, member))
        .containsSubsequence("is reset", "only if all members are lost", "backup restore")
        .doesNotContain("Restore it now");
  }

  @Test
  void a_reset_does_not_begin_with_deleting_what_may_be_the_last_copy() {
    String moved = RESET.replace("{\"Name", "{\"OldCopies\":[\"a\"],\"Name");
    assertThat(type("reset shop_data -y", 0, moved))
        .containsSubsequence(
            "backup restore", "may be the last", "\n  waggle volume rm --node a shop_data");
  }

  @Test
  void a_reset_of_a_node_asks_once_and_gives_one_list_of_steps() {
    String files =
        """
        {"Name":"/srv/files","Node":"b","NodeId":"id","Servers":[],"Jobs":[{"Service":"shop_files","Stack":"shop"}],
         "Stopped":[{"Service":"shop_files","Stack":"shop"},{"Service":"shop_web","Stack":"shop"}]}\
        """;
    String member = "{\"Name\":\"pg-1\",\"Node\":\"b\",\"NodeId\":\"id\",\"OfMember\":true}";
    String all = "{\"Pins\":\"p\",\"Data\":[%s,%s,%s]}".formatted(RESET, files, member);

    assertThat(type("reset --node b", 1, all))
        .containsSubsequence("shop_data, /srv/files, pg-1 on b", "own, shop_files\n", "--yes");
    assertThat(posts).isEmpty();
    assertThat(type("reset --node b -y", 0, all))
        .containsSubsequence(
            "Restore no backup for pg-1:",
            "backup restore\n",
            "files restore\n",
            "  waggle stack start --stack shop backup web files\n")
        .doesNotContain("all members are lost");
    assertThat(posts).containsExactly("node-reset?node=id&pins=p");
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset -y", "reset -y --node b shop_data"})
  void a_reset_takes_a_name_or_a_node(String words) {
    assertThat(type(words, 2, RESET)).contains("either", "--node");
    assertThat(posts).isEmpty();
  }

  private String type(String words, int status, String answer) {
    try (FakeNode node =
        new FakeNode(
            home.resolve("waggle.sock"),
            request -> {
              if (request.startsWith("POST")) {
                posts.add(request.split(" ", 3)[1].replaceFirst(".*/", ""));
              }
              return FakeNode.json(200, answer);
            })) {
      Typed typed = Typed.run(home, "volume " + words);
      assertThat(typed.status()).as(typed.err()).isEqualTo(status);
      Files.delete(node.socket());
      return typed.out() + typed.err();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
