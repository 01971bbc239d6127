package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.compose.tree.YamlReader;
import dev.waggle.compose.tree.YamlText;
import dev.waggle.model.stack.Dialect;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that YAML is parsed as Docker's tools parse it, including editors' quirks. */
class YamlTest {
  @ParameterizedTest
  @CsvSource({
    "22:22,22:22",
    "no,no",
    "True,true",
    "0440,288",
    "089,89",
    "0x1F,31",
    "1_000,1000",
    "1.10,1.1",
    "1e3,1000",
    "1234567.8,1.2345678e+06",
    "2e23,2e+23",
    "1e999,1e999",
    "2024-01-01,2024-01-01 00:00:00 +0000 UTC",
    "2024-01-01T10:00:00.50+02:00,2024-01-01 10:00:00.5 +0200 +0200",
    "2024-13-01,2024-13-01"
  })
  void an_unquoted_value_is_rewritten_as_go_does_with_a_warning(String written, String value) {
    Folder folder = Folder.web("environment:\n  A: " + written);
    assertThat(folder.at("web.environment.A")).isEqualTo(value);
    assertThat(folder.notes().contains("quote it")).isEqualTo(!written.equals(value));
  }

  @Test
  void what_only_gos_parser_takes_is_read() {
    assertThat(
            Folder.web("command:\t[-, :80, &v1.2 \"a\\'b\", *v1.2, 'c\\', \"d\\\\'\", -]")
                .at("web.command"))
        .isEqualTo("[-, :80, a'b, a'b, c\\, d\\', -]");
  }

  @Test
  void own_keys_win_over_merged_ones_and_earlier_over_later() {
    assertThat(
            Folder.web("x-a: &a {A: a, B: a}\nx-b: &b {B: b, C: b}\nlabels: {A: own, <<: [*a, *b]}")
                .at("web.labels"))
        .isEqualTo("{A: own, B: a, C: b}");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true"})
  void each_encoding_and_line_end_gives_the_same(String charset, boolean mark) {
    for (String end : List.of("\n", "\r\n", "\r")) {
      Function<String, byte[]> saved =
          text ->
              ((mark ? "\ufeff" : "") + text.replace("\n", end)).getBytes(Charset.forName(charset));
      Folder folder =
          new Folder()
              .file("compose.yaml", saved.apply(Folder.WEB + "    env_file: mon café.env\n"))
              .file("mon café.env", saved.apply("A=é\nB=b\n"));
      for (Dialect dialect : Dialect.values()) {
        assertThat(folder.in(dialect).at("web.environment")).isEqualTo("{A: é, B: b}");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"windows-1252, 4, 2", "UTF-16LE, 1, 1", "UTF-16BE, 1, 1"})
  void another_encoding_is_refused_at_its_line(String name, int inYaml, int inEnv) {
    Charset charset = Charset.forName(name);
    byte[] yaml = (Folder.WEB + "    user: café\n").getBytes(charset);
    byte[] env = "A=a\nB=é\n".getBytes(charset);
    String refusal = ": is not UTF-8; save the file as UTF-8";

    assertThat(new Folder().file("compose.yaml", yaml).notes())
        .isEqualTo("compose.yaml:" + inYaml + refusal);
    for (String file : List.of(".env", "a.env")) {
      assertThat(Folder.web("env_file: " + file).file(file, env).notes())
          .isEqualTo(file + ":" + inEnv + refusal);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user: "hunter2                   | close the quote
          user: *hunter2                   | needs an anchor
          user: &a [*a]                    | needs an anchor
          user: !hunter2                   | unknown tag
          user: @hunter2                   | special character
          user: hunter2: x                 | quote a value
          user: "\\Uhunter22"              | single quotes
          user: [hunter2                   | close the bracket
          user: {{hunter2}}                | a key must be text
          user: hunter2\1x                 | control character
          user: pa$hunter2                 | write $$
          user: ${hunter2                  | plain $ as $$
          image: hunter2                   | image is there twice
          environment: [A: hunter2]        | KEY=VALUE
          environment: {A=hunter2: []}     | A...: must be a text
          env_file: [{pth: e}]             | use path, required
          """)
  void a_mistake_has_its_line_and_advice_but_no_value(String line, String advice) {
    assertThat(Folder.web(line + "\ntty: true").notes())
        .startsWith("compose.yaml:4: ")
        .contains(advice)
        .doesNotContain("hunter");
  }

  @Test
  void any_text_is_written_so_that_it_is_read_back() {
    SplittableRandom random = new SplittableRandom(1);
    int[] alphabet = "an01e.-:#'\"\\ \n\t~&*[,é😀\0\u0085\u2028".codePoints().toArray();
    for (int i = 0; i < 2000; i++) {
      String text =
          random
              .ints(i % 6, 0, alphabet.length)
              .mapToObj(at -> Character.toString(alphabet[at]))
              .collect(Collectors.joining());
      Node root =
          YamlReader.read(
                  "", YamlText.of(List.of(Map.of(text, List.of(text)))), new Budget(), new Notes())
              .getFirst();
      assertThat(root.items().getFirst().get(text).orElseThrow().items().getFirst())
          .returns(text, Node::text)
          .returns(Node.Kind.TEXT, Node::kind);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "    user:_a",
        "    user_: a",
        "____user: a",
        "  __user: a",
        "    dns:_\n      - a",
        "    dns: _\n      - a",
        "    labels: _\n      a: b",
        "      -_a",
        "      a:_b",
        "_"
      })
  void a_no_break_space_in_the_syntax_is_named_with_its_line(String text) {
    for (String after : List.of("", "\n    tty: true")) {
      assertThat(
              Folder.of(Folder.WEB + "    command:\n" + text.replace('_', '\u00a0') + after)
                  .notes())
          .startsWith("compose.yaml:5: has a no-break space");
    }
  }

  @Test
  void a_markdown_fence_is_named_with_its_line() {
    assertThat(Folder.of("Try this:\n```yaml\n" + Folder.WEB + "```\n").notes())
        .startsWith("compose.yaml:2: is a Markdown fence");
  }

  @Test
  void values_may_hold_fences_and_no_break_spaces() {
    assertThat(Folder.web("labels:\n  a: b:\u00a0c\n  d: |\n    ```\n    e:\u00a0f").notes())
        .isEmpty();
  }
}
