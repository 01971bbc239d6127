package dev.waggle.cli.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.testing.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
         "Services":{},"Containers":{"Total":1,"Names":["old"]}}]}
      """;

  @TempDir Path home;

  @Test
  void the_table_is_followed_by_what_it_lacks_and_what_to_do() {
    assertThat(type("ls", 0))
        .isEqualTo(
            """
            NAME  NODE  PINNED  STATE    COPIES  SERVICES       CONTAINERS
            data  a     yes     gone     -       db and 4 more  -
            logs  b     no      present  2       -              old
            and 4 more: "docker volume ls" on a node lists all of its own
            Not listed: 1 unused anonymous volume.
            c is Down: only its pins are listed.

            data on a:
              Do it
                ls
            """);
  }

  @Test
  void json_is_the_answer_itself() {
    assertThat(type("ls --format=json", 0)).isEqualTo(LISTING);
  }

  @ParameterizedTest
  @CsvSource({
    "rm data, docker volume",
    "ls --format yaml, needs json",
    "ls -q, not take -q",
    "ls --data-dir, needs a value"
  })
  void wrong_usage_is_explained(String words, String said) {
    assertThat(type(words, 2)).contains(said, "waggle help volume");
  }

  private String type(String words, int status) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(said, true, UTF_8);
    try (FakeNode node =
        new FakeNode(home.resolve("waggle.sock"), request -> FakeNode.json(200, LISTING))) {
      Invocation typed =
          new Invocation(
              Map.of(),
              List.of(words.split(" ")),
              new Caller(
                  home, Map.of("DOCKER_HOST", "unix://" + node.socket()), home, home + "/docker"),
              new Terminal(InputStream.nullInputStream(), both, both, false, false));
      assertThat(VolumeCommand.run(typed)).isEqualTo(status);
    }
    return said.toString(UTF_8);
  }
}
