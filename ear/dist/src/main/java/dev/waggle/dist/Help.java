package dev.waggle.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text of {@code waggle help}, taken apart. It has paragraphs of prose and indented tables. A
 * row of a table has its term at column 2 and its text at column 28, below the term if that is too
 * long.
 */
record Help(List<Paragraph> paragraphs) {
  private static final int TEXT = 28;
  private static final Pattern OPTION =
      Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|(?<=\\[)-[a-z]\\b");

  /** Either prose or a table. */
  record Paragraph(String prose, List<Row> rows) {}

  record Row(String term, String text) {
    boolean isCommand() {
      return term.startsWith("waggle ");
    }

    /** {@code client add} of {@code waggle client add NAME [--for 90d]}. */
    List<String> words() {
      return Stream.of(term.split(" ")).skip(1).takeWhile(word -> word.matches("[a-z]+")).toList();
    }
  }

  static Help parse(String text) {
    return new Help(
        Stream.of(text.strip().split("\n\n"))
            .map(
                paragraph ->
                    paragraph.startsWith("  ")
                        ? new Paragraph("", rows(paragraph))
                        : new Paragraph(paragraph.replace('\n', ' '), List.of()))
            .toList());
  }

  private static List<Row> rows(String table) {
    List<Row> rows = new ArrayList<>();
    for (String line : table.lines().toList()) {
      if (line.charAt(2) != ' ') {
        int end = hasText(line) ? TEXT : line.length();
        rows.add(new Row(line.substring(0, end).strip(), line.substring(end)));
        continue;
      }
      Row last = rows.remove(rows.size() - 1);
      rows.add(
          last.text().isEmpty() && line.strip().startsWith("[")
              ? new Row(last.term() + " " + line.strip(), "")
              : new Row(last.term(), (last.text() + " " + line.strip()).strip()));
    }
    return rows;
  }

  /** A long term may have a space at that column, too: between its options, or inside one. */
  private static boolean hasText(String line) {
    if (line.length() <= TEXT || line.charAt(TEXT - 1) != ' ') {
      return false;
    }
    String term = line.substring(0, TEXT);
    return term.endsWith("  ")
        || (Character.isLowerCase(line.charAt(TEXT))
            && term.lastIndexOf('[') <= term.lastIndexOf(']'));
  }

  private Stream<Row> rows() {
    return paragraphs.stream().flatMap(paragraph -> paragraph.rows().stream());
  }

  List<Row> commands() {
    return rows().filter(Row::isCommand).toList();
  }

  /** The options that a command's row names, and the paragraph "Run …" if it names the command. */
  SortedSet<String> optionsOf(Row command) {
    SortedSet<String> options = new TreeSet<>();
    List<String> texts = new ArrayList<>(List.of(command.term(), command.text()));
    if (command.term().contains("[options]")) {
      rows().map(Row::term).filter(term -> term.startsWith("--")).forEach(texts::add);
    }
    commands().stream()
        .filter(other -> command.text().endsWith("options of " + String.join(" ", other.words())))
        .forEach(other -> options.addAll(optionsOf(other)));
    for (Paragraph paragraph : paragraphs) {
      List<String> words = List.of(paragraph.prose().split("[ ,.]+"));
      if (words.get(0).equals("Run") && words.contains(command.words().get(0))) {
        texts.add(paragraph.prose());
      }
    }
    texts.forEach(text -> OPTION.matcher(text).results().forEach(it -> options.add(it.group())));
    return options;
  }

  /** What the terms show after an option, such as {@code DIR}; empty for a flag. */
  String formOf(String option) {
    Pattern form = Pattern.compile(Pattern.quote(option) + " ([^-\\[|\\s][^]\\s]*)");
    return rows()
        .flatMap(row -> form.matcher(row.term()).results())
        .map(found -> found.group(1))
        .findFirst()
        .orElse("");
  }
}
