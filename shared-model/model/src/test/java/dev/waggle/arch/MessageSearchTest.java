package dev.waggle.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Outside {@code FrozenText}, main code does not search for words that main code writes. The test
 * sees literals and constants of two words or more, not texts that are put together at run time.
 */
class MessageSearchTest {
  private static final Path ROOT = Path.of("../..");

  /** The first words of the searches that may stay. */
  private static final Set<String> ALLOWED =
      Set.of(
          // Other programs print them, and Waggle only happens to use the same words.
          "Address already in use",
          "Already exists",
          "GNU tar",
          "No such file",
          "Permission denied",
          "exited with",
          "no space left on device",
          "not a directory",
          "not found",
          "udp dport",
          // Docker's errors, which Waggle repeats to the letter.
          "deadline exceeded",
          "does not have a leader",
          "expanding env failed",
          "page not found",
          // No messages, but parts of files, firewall rules, headers and history rows.
          "backup taken",
          "comment waggle",
          "for the first lookups",
          "force update",
          "local uid",
          "pinned volume",
          "restored from the backup of",
          "waggle directory",
          // Found only to redact or shorten a text.
          "exit code",
          "failed to expand templated",
          "last output",
          "the plugin answered an error",
          "zero exit",
          // One process writes and compares the whole constant, so it may be reworded.
          "dnsmasq got no inotify watch",
          "each node has its own",
          "has no copy",
          "it is being set up on this node");

  private static final String LITERAL = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"";
  private static final String TEXT = LITERAL + "|(?:[A-Z]\\w++\\.)?[A-Z][A-Z_]++\\b";
  private static final Pattern SEARCH =
      Pattern.compile(
          "\\.(?:contains|startsWith|endsWith|indexOf|lastIndexOf|matches|equals|compile)"
              + "\\(\\s*+(?:Optional\\.of\\()?(%1$s)|(?<=[ (!])(%1$s)(?:\\.|::)equals"
                  .formatted(TEXT));
  private static final Pattern CONSTANT =
      Pattern.compile("String ([A-Z_]++) =\\s++(" + LITERAL + ")");
  private static final Pattern WORDS = Pattern.compile("(?<![\\\\\\w])[A-Za-z]{2,}(?: [a-z]++)+");

  @Test
  void no_class_searches_for_a_message() throws IOException {
    List<Source> sources = new ArrayList<>();
    for (String parent : List.of(".", "ear", "shared-model")) {
      try (DirectoryStream<Path> modules = Files.newDirectoryStream(ROOT.resolve(parent))) {
        for (Path module : modules) {
          read(module.resolve("src/main/java"), sources);
        }
      }
    }

    assertThat(sources).extracting(Source::name).contains("Scheduler", "TaskStepper", "Waggle");
    assertThat(searches(sources)).as("use a typed reason, or a method of FrozenText").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "err.contains(\"waits for \")",
        "err.startsWith(\n Writer.WAITS)",
        "message.filter(Writer.WAITS::equals)",
        "message.equals(Optional.of(Writer.WAITS))",
        "Pattern.compile(\"waits for (\\\\w+)\")",
        "err.endsWith(FrozenText.SHUT_DOWN.text())"
      })
  void a_planted_search_is_found(String code) {
    Source writer = new Source("Writer", "String WAITS = \"waits for a node\";");
    Source foreign = new Source("Foreign", "out.contains(\"marked for removal\")");

    assertThat(searches(List.of(writer, foreign, new Source("Reader", code))))
        .singleElement()
        .asString()
        .startsWith("Reader");
  }

  private record Source(String name, String code) {}

  private static void read(Path directory, List<Source> into) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          into.add(new Source(name, Files.readString(file)));
        }
      }
    }
  }

  private static List<String> searches(List<Source> sources) {
    Map<String, String> constants = new HashMap<>();
    List<Source> sought = new ArrayList<>();
    StringBuilder written = new StringBuilder();
    Pattern literal = Pattern.compile(LITERAL);
    for (Source source : sources) {
      CONSTANT
          .matcher(source.code())
          .results()
          .forEach(found -> constants.put(source.name() + "." + found.group(1), found.group(2)));
      String rest =
          SEARCH
              .matcher(source.code())
              .replaceAll(found -> {
                String text = found.group(1) == null ? found.group(2) : found.group(1);
                sought.add(new Source(source.name(), text));
                return "";
              });
      written.append(
          literal.matcher(rest).results().map(MatchResult::group).collect(Collectors.joining()));
    }
    List<String> searches = new ArrayList<>();
    for (Source search : sought) {
      String own = constants.getOrDefault(search.name() + "." + search.code(), search.code());
      boolean isMessage =
          WORDS
              .matcher(constants.getOrDefault(search.code(), own))
              .results()
              .map(MatchResult::group)
              .filter(words -> written.indexOf(words) >= 0)
              .limit(1)
              .anyMatch(words -> !ALLOWED.contains(words));
      if (isMessage || search.code().startsWith("FrozenText.")) {
        searches.add(search.name() + " searches for " + search.code());
      }
    }
    return searches;
  }
}
