package dev.waggle.cli.image;

import dev.waggle.cli.local.DockerIgnore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds what a Dockerfile copies from its contexts. An unknown variable matches any name. */
final class Dockerfile {
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|\\S)++");
  private static final Pattern JSON_WORD = Pattern.compile("\"([^\"]*)\"");
  private static final Pattern HEREDOC = Pattern.compile("\\d*<<-?(.+)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}$]*)|([^}]*))}+)");
  private static final Pattern FROM = Pattern.compile("--(?:mount=(?:.*,)?)?from=([^,]*).*");

  /**
   * @param from a stage, an image or an additional context; empty for the build's context
   */
  record Copy(String from, String source, List<String> excludes) {}

  private record Stage(
      String name, Map<String, String> variables, List<String> needs, List<Copy> copies) {}

  private final List<Stage> stages = new ArrayList<>();
  private final Map<String, String> globals = new HashMap<>();
  private final Map<String, String> args;

  Dockerfile(String text, Map<String, String> args) {
    this.args = args;
    String escape =
        Pattern.compile("\\A(#.*\\R)*?#\\h*(?i:escape)\\h*=\\h*`").matcher(text).find()
            ? "`"
            : "\\";
    List<String> lines = text.lines().map(String::stripTrailing).toList();
    StringBuilder instruction = new StringBuilder();
    for (int next = 0; next < lines.size(); ) {
      String line = lines.get(next++);
      if (line.isEmpty() || line.strip().startsWith("#")) {
        continue;
      }
      instruction.append(line, 0, line.length() - (line.endsWith(escape) ? 1 : 0));
      if (!line.endsWith(escape)) {
        for (String end : read(instruction.toString())) {
          next += lines.stream().skip(next).map(String::strip).toList().indexOf(end) + 1;
        }
        instruction.setLength(0);
      }
    }
    read(instruction.toString());
  }

  /** Also has those of the stages that the target needs, since a step may carry any file on. */
  List<Copy> copies(Optional<String> target) {
    List<String> needed =
        new ArrayList<>(List.of(target.orElse(String.valueOf(stages.size() - 1))));
    List<Copy> copies = new ArrayList<>();
    Set<Integer> seen = new HashSet<>();
    while (!needed.isEmpty()) {
      String name = needed.removeLast().toLowerCase(Locale.ROOT);
      for (int i = 0; i < stages.size(); i++) {
        Stage stage = stages.get(i);
        if ((name.equals(String.valueOf(i)) || DockerIgnore.matches(name, stage.name()))
            && seen.add(i)) {
          needed.addAll(stage.needs());
          copies.addAll(stage.copies());
        }
      }
    }
    return copies;
  }

  /** Returns the words that end the instruction's here-documents. */
  private List<String> read(String instruction) {
    List<String> written = WORD.matcher(instruction).results().map(MatchResult::group).toList();
    String keyword = written.isEmpty() ? "" : written.getFirst().toUpperCase(Locale.ROOT);
    if (keyword.equals("ONBUILD")) {
      return read(instruction.strip().substring(keyword.length()));
    }
    Map<String, String> variables =
        stages.isEmpty() || keyword.equals("FROM") ? globals : stages.getLast().variables();
    List<String> flags =
        written.stream()
            .skip(1)
            .takeWhile(word -> word.startsWith("--"))
            .map(word -> expand(word, variables))
            .toList();
    List<String> rest = written.stream().skip(1L + flags.size()).toList();
    String json = String.join(" ", rest);
    List<String> words =
        (json.matches("\\[\\s*\".*]")
                ? JSON_WORD.matcher(json).results().map(word -> word.group(1))
                : rest.stream())
            .map(word -> expand(word, variables))
            .toList();
    if (words.isEmpty()) {
      return List.of();
    }
    switch (keyword) {
      case "FROM" -> begin(words.getFirst(), words.size() > 2 ? words.get(2) : "");
      case "ARG", "ENV" -> define(keyword.equals("ARG"), words, variables);
      case "COPY", "ADD", "RUN" -> {
        if (!stages.isEmpty()) {
          add(flags, keyword.equals("RUN") ? List.of() : words.subList(0, words.size() - 1));
        }
        return rest.stream()
            .map(HEREDOC::matcher)
            .filter(Matcher::matches)
            .map(found -> found.group(1).replaceAll("[\"']", ""))
            .toList();
      }
      default -> {}
    }
    return List.of();
  }

  private void begin(String base, String name) {
    Map<String, String> variables = new HashMap<>();
    stages.stream()
        .filter(stage -> stage.name().equalsIgnoreCase(base))
        .forEach(stage -> variables.putAll(stage.variables()));
    stages.add(
        new Stage(
            name.toLowerCase(Locale.ROOT),
            variables,
            new ArrayList<>(List.of(base)),
            new ArrayList<>(List.of(new Copy(base, ".", List.of())))));
  }

  private void define(boolean isArg, List<String> words, Map<String, String> variables) {
    boolean isOldForm = !isArg && !words.getFirst().contains("=");
    for (String word : isOldForm ? List.of(String.join("=", words)) : words) {
      String[] parts = word.split("=", 2);
      String value = parts.length > 1 ? parts[1] : globals.get(parts[0]);
      variables.compute(parts[0], (name, _) -> isArg ? args.getOrDefault(name, value) : value);
    }
  }

  private void add(List<String> flags, List<String> sources) {
    List<String> from =
        flags.stream()
            .map(FROM::matcher)
            .filter(Matcher::matches)
            .map(flag -> flag.group(1))
            .toList();
    List<String> excludes =
        flags.stream()
            .filter(flag -> flag.matches("--exclude=[^!].*"))
            .map(flag -> flag.substring(flag.indexOf('=') + 1))
            .toList();
    stages.getLast().needs().addAll(from);
    sources.forEach(source ->
        stages
            .getLast()
            .copies()
            .add(new Copy(from.isEmpty() ? "" : from.getFirst(), source, excludes)));
  }

  private static String expand(String word, Map<String, String> variables) {
    return VARIABLE
        .matcher(word.replaceAll("[\"']", ""))
        .replaceAll(use -> {
          String value =
              variables.getOrDefault(
                  Objects.requireNonNullElse(use.group(1), "")
                      + Objects.requireNonNullElse(use.group(2), ""),
                  "*");
          boolean isUnset = value.isEmpty() || value.equals("*");
          boolean isPlain = use.group(4) == null || use.group(4).isEmpty();
          return Matcher.quoteReplacement(
              !isPlain ? "*" : isUnset && use.group(3) != null ? use.group(3) : value);
        });
  }
}
