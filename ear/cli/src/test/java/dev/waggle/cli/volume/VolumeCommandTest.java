package dev.waggle.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeCommandTest {
  private static final String LISTING =
      """
      {"MoreRows":4,"UnusedAnonymous":1,"Silent":["c is Down"],"Rows":[
        {"Name":"data","Nodes":{"Total":1,"Names":["a"]},"Pinned":true,"State":"gone",
         "Services":{"Total":5,"Names":["db"]},"Containers":{},"Advice":"Do\\u001bit","Command":"ls"},
        {"Name":"logs","Nodes":{"Total":1,"Names":["b"]},"State":"present","Copies":2,
         "Services":{},"Containers":{"Total":1,"Names":["old"]}},
        {"Name":"logs","Nodes":{"Total":1,"Names":["d"]},"State":"present","Old":true,"Copies":2,
         "Services":{},"Containers":{}}]}
      """;

  @TempDir Path home;

  @Test
  void the_table_is_followed_by_what_it_lacks_and_what_to_do() {
    assertThat(type("ls", 0))
        .isEqualTo(
            """
            NAME  NODE  PINNED  STATE     COPIES  SERVICES       CONTAINERS
            data  a     yes     gone      -       db and 4 more  -
            logs  b     no      present   2       -              old
            logs  d     no      old copy  -       -              -
            and 4 more: "docker volume ls" on a node lists all of its own
            Not listed: 1 unused anonymous volume.
            c is Down: only its pins are listed.

            data on a:
              Do it
                ls
            """);
  }

  @Test
  void sizes_are_awaited_and_an_unknown_one_is_no_number() {
    String listing =
        """
        {"Rows":[
          {"Name":"a","Nodes":{},"State":"present","Services":{},"Containers":{},"Size":%s},
          {"Name":"b","Nodes":{},"State":"present","Services":{},"Containers":{},"Size":{"CutShort":true}},
          {"Name":"c","Nodes":{},"State":"present","Services":{},"Containers":{}}]}
        """;
    Iterator<String> sizes =
        List.of("{\"Measuring\":true}", "{\"Bytes\":3,\"FreeBytes\":7}").iterator();
    try (FakeNode node =
        new FakeNode(
            home.resolve("waggle.sock"),
            _ -> FakeNode.json(200, listing.formatted(sizes.next())))) {
      assertThat(Typed.run(node.socket().getParent(), "volume ls --size").out())
          .containsSubsequence("SIZE", "FREE", "3 ", "7 ", "timed out", "unknown");
    }
  }

  @Test
  void json_is_the_answer_itself() {
    assertThat(type("ls --format=json", 0)).isEqualTo(LISTING);
  }

  @ParameterizedTest
  @CsvSource({
    "prune, docker volume",
    "ls --format yaml, needs json",
    "ls -q, unknown option: -q",
    "ls --data-dir, needs a value"
  })
  void wrong_usage_is_explained(String words, String said) {
    assertThat(type(words, 2)).contains(said, "waggle help volume");
  }

  private String type(String words, int status) {

    try (FakeNode node =
        new FakeNode(home.resolve("waggle.sock"), _ -> FakeNode.json(200, LISTING))) {
      Typed typed = Typed.run(node.socket().getParent(), "volume " + words);
      assertThat(typed.status()).isEqualTo(status);
      return typed.out() + typed.err();
    }
  }
}
