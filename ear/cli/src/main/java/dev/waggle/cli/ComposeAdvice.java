package dev.waggle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What to type instead of a verb or an option of Compose. The manual has the same table. No advice
 * deletes data, or does more than Compose would without saying so.
 *
 * @param rows by {@code VERB}, {@code VERB OPTION}, or {@code OPTION} for any verb
 */
record ComposeAdvice(Map<String, String> rows) {
  /** Stands in the table for a word that is no option. */
  static final String ARGUMENT = "SERVICE";

  private static final String CONTAINERS =
      ". \"waggle stack ps --no-trunc\" names the containers and their nodes";

  static ComposeAdvice load() {
    Map<String, String> rows = new HashMap<>();
    try (InputStream table = ComposeAdvice.class.getResourceAsStream("compose-advice.md")) {
      String text = new String(Objects.requireNonNull(table).readAllBytes(), UTF_8);
      for (String row : text.lines().toList()) {
        String[] cells = row.split(" ?\\| ?", -1);
        for (String typed : cells[1].split(", ", -1)) {
          rows.put(typed.replace("`", ""), cells[2].replace('`', '"'));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ComposeAdvice(rows);
  }

  /**
   * Returns the advice for what would follow {@code docker compose}, if that has one of its verbs.
   * It names options, but never a value, which may be a secret.
   */
  Optional<String> ofLine(List<String> words) {
    // Only options and their values may precede the verb.
    int end = words.isEmpty() || words.getFirst().startsWith("-") ? words.size() : 1;
    for (int at = 0; at < end; at++) {
      String verb = words.get(at);
      Optional<String> advice = verb.startsWith("-") ? Optional.empty() : ofVerb(verb);
      if (advice.isPresent()) {
        Stream<String> before = ofOptions("", words.subList(0, at));
        String order = at > 0 ? ". Options follow the verb" : "";
        Stream<String> after = ofOptions(verb + " ", words.subList(at + 1, words.size()));
        return Optional.of(
            advice.get()
                + order
                + Stream.concat(before, after).distinct().collect(Collectors.joining()));
      }
    }
    return Optional.empty();
  }

  private Stream<String> ofOptions(String verb, List<String> words) {
    return words.stream()
        .map(word -> word.startsWith("-") ? word.split("=", 2)[0] : ARGUMENT)
        .flatMap(option ->
            row(verb + option)
                .filter(text -> !row(verb.strip()).equals(Optional.of(text)))
                .map(text -> ". " + option + ": " + text)
                .stream());
  }

  private Optional<String> ofVerb(String verb) {
    return row(verb)
        .map(advice -> advice.contains("CONTAINER") ? advice + CONTAINERS : advice)
        .or(() ->
            Optional.of("stack " + verb)
                .filter(Waggle.commands()::containsKey)
                .map(command -> "use \"waggle " + command + "\""));
  }

  /** Returns the advice for an option that a command of {@code waggle stack} lacks. */
  Optional<String> ofOption(String command, String option) {
    Stream<String> verbs =
        command.matches("stack (deploy|plan)")
            ? Stream.of("up ", "build ", "")
            : Stream.of(command.replaceFirst("^stack ", "") + " ", "");
    return verbs.flatMap(verb -> row(verb + option).stream()).findFirst();
  }

  private Optional<String> row(String typed) {
    return Optional.ofNullable(rows.get(typed));
  }
}
