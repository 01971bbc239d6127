package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.tree.Notes;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limits against small files that would exhaust memory, stack or time. */
class LoadLimitsTest {
  /** Repeats the line, replacing {@code #} with its index and {@code %} with the next index. */
  private static String times(int count, String line) {
    return IntStream.range(0, count).mapToObj(i -> numbered(line, i)).collect(Collectors.joining());
  }

  private static String numbered(String line, int i) {
    return line.replace("#", Integer.toString(i)).replace("%", Integer.toString(i + 1));
  }

  private static Folder chain(int count, String text) {
    Folder folder = Folder.of("include: [f0]").file("f" + count, Folder.WEB);
    IntStream.range(0, count).forEach(i -> folder.file("f" + i, numbered(text, i)));
    return folder;
  }

  @Test
  void aliases_and_includes_cannot_multiply_values() {
    assertThat(Folder.of("x: &a0 x\n" + times(40, "x#: &a% [*a#, *a#]\n")).notes())
        .contains("200,000 values");
    assertThat(chain(40, "include: [f%, f%]").notes()).contains("200,000 values");
  }

  @Test
  void aliases_and_variables_cannot_multiply_text() {
    String text = "x".repeat(100_000);
    assertThat(
            List.of(
                Folder.web("command: [&a " + text + ", *a".repeat(200) + "]"),
                Folder.web("command:\n" + "- $A\n".repeat(200)).set("A", text),
                Folder.web("").set("A", text).file(".env", times(200, "A#=$A\n"))))
        .allSatisfy(folder -> assertThat(folder.notes()).contains("16 million characters"));
  }

  @Test
  void nothing_nests_without_end() {
    assertThat(
            List.of(
                Folder.of("[".repeat(20_000)),
                Folder.of("x: &a0 x\n" + times(60, "x#: &a% [*a#]\n")),
                Folder.web("user: " + "${A:-".repeat(20_000) + "}".repeat(20_000)),
                Folder.of("services:\n" + times(60, "  s#: {extends: s%}\n")),
                chain(60, "include: [f%]")))
        .allSatisfy(folder -> assertThat(folder.notes()).contains("50 levels"));
  }

  @Test
  void circles_are_named() {
    assertThat(
            List.of(
                Folder.web("extends: web"),
                Folder.web("extends: {file: compose.yaml, service: web}"),
                Folder.of("include: [a/b]").file("a/b", "include: [../compose.yaml]")))
        .allSatisfy(folder -> assertThat(folder.notes()).contains("circle"));
  }

  @Test
  void services_and_files_are_counted() {
    assertThat(Folder.of("services:\n" + times(200, "  s#: {image: a}\n")).notes()).isEmpty();
    assertThat(Folder.of("services:\n" + times(201, "  s#: {image: a}\n")).notes())
        .contains("more than 200");
    assertThat(Folder.web("#".repeat(1 << 20)).notes()).contains("more than 1048576 bytes");
    Folder many = Folder.web("env_file:\n" + times(200, "- f#\n"));
    IntStream.range(0, 200).forEach(i -> many.file("f" + i, ""));
    assertThat(many.notes()).contains("200 files");
  }

  @Test
  void many_warnings_hide_no_error() {
    List<Note> notes = Folder.web("command:\n" + times(1000, "- $A#\n") + "usr: a").load().notes();
    assertThat(notes)
        .hasSize(Notes.MAX_PER_LEVEL + 2)
        .first()
        .returns("services.web.usr", Note::key);
  }

  @Test
  void no_value_is_longer_than_a_file() {
    assertThat(
            List.of(
                Folder.web("tmpfs: /a:$A$A$A").set("A", "a,".repeat(200_000)),
                Folder.web("environment: [A]").set("A", "a".repeat(2 << 20)),
                Folder.web("").file(".env", "A0=x\n" + times(60, "A%=$A#$A#\n"))))
        .allSatisfy(folder -> assertThat(folder.notes()).contains("longer than 1 MB"));
  }

  @Test
  void paths_are_short_also_in_the_request() {
    String path = "/a".repeat(3000);
    Folder folder = Folder.web("");
    StackSource sent = folder.request.withFiles(folder.files);
    assertThat(
            List.of(
                folder.load(sent.withDirectory(Optional.of(path))),
                folder.load(sent.withCompose(List.of(path))),
                folder.load(sent.withEnvFiles(List.of(path))),
                Folder.web("volumes: ['." + path + ":/a']").load()))
        .allSatisfy(loaded -> assertThat(loaded.notes().toString()).contains("4096 characters"));
  }

  @Test
  void each_use_of_a_variable_is_counted() {
    assertThat(Folder.web("").file(".env", "A=" + "$B".repeat(200_000)).notes())
        .contains("200,000 values");
  }

  @Test
  void specs_far_above_a_transaction_are_not_made() {
    String name = "n".repeat(250);
    assertThat(
            List.of(
                Folder.web("extra_hosts: {" + name + ": [" + "a,".repeat(20_000) + "]}"),
                Folder.of(
                        Folder.WEB
                            + "    secrets: ["
                            + times(9_000, "{source: s, target: t#},")
                            + "]\nsecrets: {s: {external: true, name: $N}}")
                    .set("N", "\1".repeat(250)),
                Folder.web("user: $A").set("A", "\1".repeat(900_000)),
                Folder.web("command: [$A, $A, $A, $A, $A]").set("A", "a".repeat(900_000))))
        .allSatisfy(folder -> assertThat(folder.notes()).contains("too large for one deploy"));
  }

  @Test
  void networks_secrets_and_configs_are_counted() {
    String networks = "networks: {" + times(501, "n#: {},") + "}\n";
    assertThat(
            List.of(
                Folder.of(Folder.WEB + "configs:\n" + times(501, "  c#: {content: a}\n")),
                Folder.of(Folder.WEB + "    " + networks + networks)))
        .allSatisfy(
            folder -> assertThat(folder.notes()).contains("500 networks, secrets and configs"));
  }

  @Test
  void the_templates_of_all_services_are_counted_together() {
    String loop = "  s#: {image: a, environment: {A: '{{range 100000}}{{1}}{{end}}'}}\n";
    assertThat(Folder.of("services:\n" + times(1, loop)).notes()).isEmpty();
    assertThat(Folder.of("services:\n" + times(200, loop)).notes())
        .contains("the templates of all services");
  }

  @Test
  void each_service_of_the_largest_stack_can_have_many_usual_templates() {
    String env = times(50, "A#: '{{.Service.Name}}-{{.Task.Slot}}.{{.Node.Hostname}}',");
    String services = times(200, "  s#: {image: a, environment: *env}\n");
    assertThat(Folder.of("x-env: &env {" + env + "}\nservices:\n" + services).notes()).isEmpty();
  }

  @Test
  void a_name_that_no_manager_takes_is_refused_as_the_stack_s_fault() {
    Folder folder = Folder.of("services: {a: {image: a}}\nnetworks: {default: {name: n}}");
    Function<String, List<Note>> notes =
        name ->
            ComposeLoader.load(Optional.of(name), folder.dialect, folder.request, folder).notes();
    assertThat(notes.apply("n".repeat(61))).isEmpty();
    assertThat(List.of("n".repeat(62), "my.shop"))
        .allSatisfy(
            name -> assertThat(notes.apply(name)).singleElement().asString().contains("up to 61"));
  }
}
