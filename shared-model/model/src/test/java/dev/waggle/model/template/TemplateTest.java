package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.template.TemplateScope.NodeNames;
import dev.waggle.model.template.TemplateScope.ServiceNames;
import dev.waggle.model.template.TemplateScope.TaskNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TemplateTest {
  private static final TemplateScope SCOPE =
      new TemplateScope(
          new ServiceNames("sid", "web", Map.of("tier", "front", "a-b", "c")),
          new NodeNames("nid", "host1", "linux", "x86_64"),
          new TaskNames("tid", "web.2.tid", "2"),
          Map.of());

  private static final TemplateScope PAYLOAD =
      SCOPE.withFunctions(
          target -> {
            if (!target.equals("pw")) {
              throw new IllegalArgumentException("secret target " + target + " not found");
            }
            return bytes("hunter2");
          },
          target -> bytes("config of " + target),
          name -> bytes("value of " + name));

  private static String expanded(String text) {
    return Template.expand(text, SCOPE, new WorkBudget(WorkBudget.MAX_STEPS));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static String payload(String text) {
    return new String(Template.expand(bytes(text), PAYLOAD), ISO_8859_1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '~',
      value = {
        "plain                                              # plain",
        "a {b} } }} c                                       # a {b} } }} c",
        "{{.Service.ID}}-{{.Service.Name}}                  # sid-web",
        "{{.Node.ID}} {{.Node.Hostname}}                    # nid host1",
        "{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}} # linux/x86_64",
        "{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}         # tid web.2.tid 2",
        "{{.Service.Labels.tier}}                           # front",
        "{{range $k, $v := .Service.Labels}}{{$k}}={{$v}}{{.}};{{end}}{{.Task.Slot}} # a-b=cc;tier=frontfront;2",
        "{{range $n := 9}}{{if eq . 1}}{{continue}}{{else if ge $n 3}}{{break}}{{end}}{{$n}}{{end}} # 02",
        "{{range 0}}a{{else}}{{.Task.Slot}}{{end}} # 2",
        "{{with .Node}}{{.ID}}{{$.Task.ID}}{{end}}{{with 0}}a{{else with 7}}{{.}}{{end}} # nidtid7",
        "{{$x := 1}}{{$y := 1}}{{if true}}{{$x = 2}}{{$y := 2}}{{end}}{{$x}}{{$y}} # 21",
        "{{lt `a` `b`}} {{le 2 1}} {{gt 10 9}} {{println 1 `a` | urlquery}} # true false true 1+a%0A",
        "{{index .Service.Labels \"a-b\"}}                  # c",
        "{{index .Service.Labels `a-b`}}                    # c",
        "[{{index .Service.Labels \"none\"}}]               # []",
        "{{.Service.Labels}}                                # map[a-b:c tier:front]",
        "{{ .Service.Name }}                                # web",
        "a {{- .Service.Name -}} b                          # awebb",
        "a{{/* nothing */}}b                                # ab",
        "a {{- /* nothing */ -}} b                          # ab",
        "{{\"a\\\"b\"}}{{`c`}}{{1}}{{true}}                 # a\"bc1true",
        "{{join \"-\" .Service.Name .Task.Slot \"x\"}}      # web-2-x",
        "{{.Service.Name | printf \"%s!\"}}                 # web!",
        "{{printf \"%s-%d-%v\" .Service.Name 3 true}}       # web-3-true",
        "{{print 1 2 \"a\" 3}}                              # 1 2a3",
        "{{\"tier\" | index .Service.Labels}}               # front",
        "{{(index .Service.Labels \"tier\")}}               # front",
        "{{if eq .Task.Slot \"2\"}}two{{else}}other{{end}}  # two",
        "{{if ne .Task.Slot \"2\"}}a{{else if .Service.Name}}b{{else}}c{{end}} # b",
        "{{if index .Service.Labels \"none\"}}a{{end}}b     # b",
        "{{if and .Service.Name (not false)}}a{{end}}       # a",
        "{{or \"\" .Service.Name}}{{len .Service.Name}}     # web3",
      })
  void what_is_named_takes_the_place_of_its_name(String text, String expected) {
    assertThat(expanded(text)).isEqualTo(expected);
  }

  @Test
  void lines_stay_lines() {
    assertThat(expanded("a\n{{.Service.Name}}\n\n{{- .Task.Slot}}\n")).isEqualTo("a\nweb2\n");
    assertThat(expanded("{{.Service.Name\n}}")).isEqualTo("web");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '~',
      value = {
        "{{.Service.Name          # 1: unclosed action",
        "{{.Service.Name}         # 1: bad character U+007D '}'",
        "{{.Service.Name }x}      # 1: unexpected \"}\" in operand",
        "{{.Service..Name}}       # 1: unexpected <.> in operand",
        "{{ bad                   # 1: function \"bad\" not defined",
        "{{.Service.Name || .A}}  # 1: unexpected \"|\" in command",
        "{{{.Service.Name}}       # 1: unexpected \"{\" in command",
        "{{ /* comment */ }}      # 1: unexpected \"/\" in command",
        "{{@}}                    # 1: unexpected \"@\" in command",
        "{{-.Task.Slot}}          # 1: bad number syntax: \"-.T\"",
        "{{\"\\q\"}}              # 1: invalid syntax",
        "{{}}                     # 1: missing value for command",
        "{{bogus}}                # 1: function \"bogus\" not defined",
        "{{secret \"pw\"}}        # 1: function \"secret\" not defined",
        "{{\"abc}}                # 1: unterminated quoted string",
        "{{/* a}}                 # 1: unclosed comment",
        "{{if .Task}}a            # 1: unexpected EOF",
        "a{{end}}                 # 1: unexpected {{end}}",
        "{{else}}                 # 1: unexpected {{else}}",
        "{{if}}a{{end}}           # 1: missing value for if",
        "{{if 1}}{{$x := 1}}{{end}}{{$x}} # 1: undefined variable \"$x\"",
        "{{$a, $b := 1}}          # 1: too many declarations in command",
        "{{break}}                # 1: {{break}} outside {{range}}",
        "{{.Service.Name | 1}}    # 1: non executable command in pipeline stage 2",
        "{{(.Service.Name}}       # 1: unclosed left paren",
        "{{.Bad}}                 # 1:2: executing \"expansion\" at <.Bad>: can't evaluate field Bad in type *template.Context",
        "{{.Service.Bad}}         # 1:10: executing \"expansion\" at <.Service.Bad>: can't evaluate field Bad in type struct { ID string; Name string; Labels map[string]string }",
        "{{.Service.Name.Bad}}    # 1:10: executing \"expansion\" at <.Service.Name.Bad>: can't evaluate field Bad in type string",
        "ab {{.Node.Platform.X}}  # 1:10: executing \"expansion\" at <.Node.Platform.X>: can't evaluate field X in type template.Platform",
        "{{.Service.Labels.none}} # 1:10: executing \"expansion\" at <.Service.Labels.none>: map has no entry for key \"none\"",
        "{{index .Task \"a\"}}    # 1:2: executing \"expansion\" at <index .Task \"a\">: error calling index: can't index item of type struct { ID string; Name string; Slot string }",
        "{{\"a\" \"b\"}}          # 1:2: executing \"expansion\" at <\"a\">: can't give argument to non-function \"a\"",
        "{{join \"-\" 1 2}}      # 1:11: executing \"expansion\" at <1>: expected string; found 1",
        "{{eq 1}}                 # 1:2: executing \"expansion\" at <eq 1>: error calling eq: missing argument for comparison",
        "{{index .Service.Labels 1}} # 1:2: executing \"expansion\" at <index .Service.Labels 1>: error calling index: value has type int; should be string",
        "{{index .Service.Name \"foo\"}} # 1:2: executing \"expansion\" at <index .Service.Name \"foo\">: error calling index: cannot index slice/array with type string",
        "{{if .Bad}}a{{end}}      # 1:5: executing \"expansion\" at <.Bad>: can't evaluate field Bad in type *template.Context",
        "{{len}}                  # 1:2: executing \"expansion\" at <len>: wrong number of args for len: want 1 got 0",
        "{{.Task.Slot 1}}         # 1:7: executing \"expansion\" at <.Task.Slot>: Slot has arguments but cannot be invoked as function",
      })
  void what_is_wrong_is_said_in_gos_words(String text, String message) {
    assertThatThrownBy(() -> expanded(text)).hasMessage("template: expansion:" + message);
  }

  @Test
  void the_line_is_counted() {
    assertThatThrownBy(() -> expanded("é\né{{.Bad}}"))
        .hasMessageStartingWith("template: expansion:2:4: executing");
    assertThatThrownBy(() -> expanded("a\n\n{{bogus}}")).hasMessageContaining("expansion:3: ");
  }

  @Test
  void every_answer_is_the_one_recorded_from_docker() throws IOException {
    TemplateScope scope =
        new TemplateScope(
            new ServiceNames("serviceid", "servicename", Map.of()),
            new NodeNames("nodeid", "nodeHostname", "os", "architecture"),
            new TaskNames("", "taskname", "1"),
            Map.of());
    List<String> lines;
    try (InputStream in = TemplateTest.class.getResourceAsStream("recorded.txt")) {
      lines =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .dropWhile(line -> line.startsWith("#"))
              .map(line -> line.replace('↵', '\n'))
              .toList();
    }
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < lines.size(); i += 2) {
      String answer;
      try {
        answer = "= " + Template.expand(lines.get(i), scope, new WorkBudget(WorkBudget.MAX_STEPS));
      } catch (TemplateException e) {
        answer = e.text().replaceFirst("template: expansion:", "! ");
      }
      if (!lines.get(i + 1).equals(answer + "¶")) {
        differences.add(String.join("\n", lines.get(i), lines.get(i + 1), answer));
      }
    }
    assertThat(lines).hasSizeGreaterThan(500);
    assertThat(differences).isEmpty();
  }

  @Test
  void a_payload_keeps_bytes_that_are_no_text() {
    assertThat(payload("\377\0{{`\303`}}{{.Context.Task.Slot}}")).isEqualTo("\377\0\303" + "2");
  }

  @Test
  void a_name_may_take_less_work() {
    String costly = "{{range 9000}}{{end}}a";
    assertThat(expanded(costly)).isEqualTo("a");
    assertThatThrownBy(() -> Template.expandName(costly, SCOPE))
        .hasMessageContaining("too much work");
  }

  @Test
  void bytes_of_secrets_and_configs_can_name_others() {
    String text = "{{secret \"pw\"}} {{config \"c\"}} {{env \"E\"}} {{.Service.Name}}";
    assertThat(payload(text)).isEqualTo("hunter2 config of c value of E web");
    assertThatThrownBy(() -> payload("{{secret \"no\"}}"))
        .hasMessage(
            "template: expansion:1:2: executing \"expansion\" at <secret \"no\">: error calling"
                + " secret: secret target no not found");
    assertThatThrownBy(() -> payload("{{.Bad}}"))
        .hasMessageEndingWith("can't evaluate field Bad in type *template.PayloadContext");
  }

  @Test
  void a_template_that_nests_without_end_is_refused() {
    for (String text :
        List.of(
            "{{if true}}".repeat(10_000),
            "{{block `a` 1}}".repeat(10_000),
            "{{" + "(".repeat(10_000),
            "{{" + "(.Expand ".repeat(30) + "1" + ").A".repeat(30) + "}}",
            "{{template `expansion`}}",
            "{{$q := `{{$q := %q}}{{.Expand (printf $q $q)}}`}}{{.Expand (printf $q $q)}}")) {
      FutureTask<String> result = new FutureTask<>(() -> expanded(text));
      new Thread(null, result, "small stack", 384 << 10).start();
      assertThatThrownBy(result::get).hasMessageContaining("nested too deeply");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{{range 999999999999}}{{end}}",
        "{{range 99}}{{$x := printf `%.999999f` 0.1}}{{end}}",
        "{{range 9999}}{{5e-324}}{{end}}",
        "{{printf `%9999999v` .}}",
        "{{block `a` printf `%30d` 1}}{{if .}}{{range 2}}{{template `a` slice $ 1}}{{end}}{{end}}{{end}}",
        "{{$x := `ab`}}{{range 99}}{{$x = print $x $x}}{{end}}"
      })
  void a_loop_takes_neither_all_time_nor_all_memory(String text) {
    assertThatThrownBy(() -> expanded(text))
        .hasMessageMatching(".*(too much work|result is longer).*");
  }
}
