package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.tree.Notes;
import dev.waggle.model.stack.Note;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Small files that would take all memory, stack or time. */
class LoadLimitsTest {
  /** In each copy, {@code #} is its number and {@code %} the next. */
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
                Folder.web("user: " + "$A".repeat(200)).set("A", text),
                Folder.web("").file(".env", "A0=x\n" + times(60, "A%=$A#$A#\n"))))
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
    assertThat(notes).hasSize(Notes.MOST + 2).first().returns("services.web.usr", Note::key);
  }
}
