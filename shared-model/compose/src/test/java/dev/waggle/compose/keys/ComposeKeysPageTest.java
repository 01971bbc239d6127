package dev.waggle.compose.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The reference names each key of the table once, with its effect, and names no other. */
class ComposeKeysPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/compose-keys.md");
  private static final String READ = "is read";
  private static final String DROPPED = " *";
  private static final String NO_EFFECT = "has no effect";
  private static final String REFUSED = "is refused";
  private static final String RUN_OPTION = "is an option of docker run";

  /** The effect of the keys in a table of the page, by the header of its second column. */
  private static final Map<String, String> EFFECTS =
      Map.of("translated", READ, "accepted", READ, "no effect", NO_EFFECT, "refused", REFUSED);

  private static final Pattern OWNER =
      Pattern.compile("\\ba (service|network|volume|secret|config)\\b");
  private static final Pattern KEY = Pattern.compile("`([^`]+)`(\\\\?\\*)?");

  @Test
  void the_page_has_each_key_of_the_table_with_its_effect() throws IOException {
    assertThat(without(inTable(), onPage())).as("missing in " + PAGE).isEmpty();
  }

  @Test
  void the_table_has_each_key_of_the_page_with_its_effect() throws IOException {
    assertThat(without(onPage(), inTable()))
        .as("repeated in the page, or not so in Section")
        .isEmpty();
  }

  private static List<String> without(List<String> all, List<String> others) {
    List<String> rest = new ArrayList<>(all);
    others.forEach(rest::remove);
    return rest;
  }

  private static List<String> inTable() {
    return AllKeys.byPath().entrySet().stream()
        .map(key -> key.getKey() + " " + effect(key.getValue()))
        .toList();
  }

  private static String effect(Key key) {
    String read = key.runOption().isEmpty() ? READ : RUN_OPTION;
    return switch (key.effect()) {
      case READ -> read;
      case DROPPED_BY_DOCKER -> read + DROPPED;
      case NONE -> NO_EFFECT;
      case REFUSED -> REFUSED;
    };
  }

  private static List<String> onPage() throws IOException {
    List<String> keys = new ArrayList<>();
    for (String paragraph : Files.readString(PAGE).split("\n\n")) {
      List<String> rows = paragraph.lines().toList();
      for (String row : rows.stream().skip(2).toList()) {
        if (paragraph.startsWith("| of |")) {
          String effect =
              row.contains("#options-of-docker-run")
                  ? RUN_OPTION
                  : EFFECTS.get(cell(rows.getFirst(), 2));
          prefixes(cell(row, 1)).forEach(prefix -> keys.addAll(keys(prefix, cell(row, 2), effect)));
        } else if (paragraph.startsWith("| key of a site |")) {
          keys.addAll(keys("services.x-waggle-site.", cell(row, 1), READ));
        }
      }
    }
    return keys;
  }

  private static String cell(String row, int column) {
    return row.split("\\|")[column].strip();
  }

  /** Reads a cell such as "the file", "a secret, a config" or "a service's `dns`, `ports`". */
  private static List<String> prefixes(String cell) {
    List<String> paths = KEY.matcher(cell).results().map(path -> path.group(1) + ".").toList();
    return cell.equals("the file")
        ? List.of("")
        : OWNER
            .matcher(cell)
            .results()
            .flatMap(owner ->
                (paths.isEmpty() ? List.of("") : paths)
                    .stream().map(path -> owner.group(1) + "s." + path))
            .toList();
  }

  private static List<String> keys(String prefix, String cell, String effect) {
    return KEY.matcher(cell)
        .results()
        .map(key -> prefix + key.group(1) + " " + effect + (key.group(2) == null ? "" : DROPPED))
        .toList();
  }
}
