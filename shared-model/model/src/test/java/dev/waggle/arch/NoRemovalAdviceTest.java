package dev.waggle.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No text of Waggle holds a command that deletes files or volumes unchecked. A user may type it
 * days later, when the data is current again. {@code waggle volume rm} checks at that moment.
 */
class NoRemovalAdviceTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern LITERAL =
      Pattern.compile("\"\"\"(?s:.*?)\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|//.*|/\\*(?s:.*?)\\*/");
  private static final Pattern REMOVAL =
      Pattern.compile(
          "(?:^|[\"`;&|:]|xargs[ \\w-]*|sudo|run) *(?:rm|rmdir) +[-/%$\"']|docker volume (?:rm|remove)|xargs[ \\w-]* rm");

  /** The first runs its command itself, and the second warns against one. */
  private static final List<String> ALLOWED = List.of("Tools.java", "ClusterVolumeSteps.java");

  @Test
  void no_text_advises_rm() throws IOException {
    List<String> found = new ArrayList<>();
    for (String module : List.of("manager-war", "agent-war", "ear", "shared-model")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
        for (Path file : files.filter(NoRemovalAdviceTest::hasTexts).toList()) {
          String code = Files.readString(file);
          if (file.toString().endsWith(".java")
              ? advisesRemoval(code)
              : REMOVAL.matcher(code).find()) {
            found.add(file.getFileName().toString());
          }
        }
      }
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(ALLOWED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return \"rm -rf \" + item;",
        "\"run \\\"rm %s\\\" on its node\"",
        "\"docker ps -aq | xargs -r docker rm\"",
        "\"then docker volume rm \" + name"
      })
  void planted_advice_is_found(String code) {
    assertThat(advisesRemoval(code)).isTrue();
  }

  private static boolean hasTexts(Path file) {
    return file.toString().matches("(?!.*/target/).*/src/main/.*\\.(java|js|properties)");
  }

  private static boolean advisesRemoval(String code) {
    return LITERAL
        .matcher(code)
        .results()
        .anyMatch(text -> text.group().startsWith("\"") && REMOVAL.matcher(text.group()).find());
  }
}
