package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.meta.Printable;
import dev.waggle.model.stack.Note;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A command's streams. Printing escapes control characters, because it quotes untrusted text.
 *
 * @param interactive whether a user can answer a prompt
 */
public record Terminal(
    InputStream in, PrintStream out, PrintStream err, boolean interactive, boolean coloured) {
  /** The part of a plan's row to colour: its diff marker, and the object's kind and name. */
  private static final Pattern SIGN = Pattern.compile("^ {2}[-+~>] \\S+ \\S+|^ {6}[-+~]");

  public void print(String line) {
    out.println(Printable.line(line));
  }

  public void printPlan(List<String> lines) {
    for (String line : lines) {
      out.println(
          SIGN.matcher(Printable.line(line)).replaceFirst(row -> colour(row.group().strip())));
    }
  }

  private String colour(String row) {
    int code = row.startsWith("+") ? 32 : row.startsWith("-") ? 31 : 33;
    return coloured ? "\033[" + code + "m$0\033[0m" : "$0";
  }

  /** Prints YAML or JSON with control characters escaped, which does not change its meaning. */
  public void printDocument(String text) {
    out.print(
        Printable.CONTROL
            .matcher(text.endsWith("\n") ? text : text + "\n")
            .replaceAll(found ->
                "\n\t".contains(found.group())
                    ? "$0"
                    : "\\\\u%04x".formatted((int) found.group().charAt(0))));
    if (out.checkError()) {
      throw new Failure("cannot write all of the output: is the disk full?");
    }
  }

  /** Prints to standard error, so that a script can read the result alone. */
  public void printProgress(String line) {
    err.println(Printable.line(line));
  }

  public void printErr(String line) {
    err.println("waggle: " + Printable.line(line));
  }

  public void printWarning(String line) {
    err.println("warning: " + Printable.line(line));
  }

  /** Prints like warnings as one line. Each error keeps its own, since each must be mended. */
  public void printErr(List<Note> notes) {
    Map<Object, List<Note>> alike = new LinkedHashMap<>();
    for (Note note : notes) {
      Object kind = note.isError() ? note : List.of(note.level(), note.text());
      alike.computeIfAbsent(kind, _ -> new ArrayList<>()).add(note);
    }
    for (List<Note> group : alike.values()) {
      Note first = group.getFirst();
      List<String> others =
          group.stream()
              .distinct()
              .skip(1)
              .map(note -> placeBeside(first, note))
              .filter(place -> !place.isEmpty())
              .distinct()
              .toList();
      String also = others.isEmpty() ? "" : " (also " + String.join(", ", others) + ")";
      err.println(first.level().apiName() + ": " + Printable.line(first.format() + also));
    }
  }

  private static String placeBeside(Note first, Note note) {
    return note.key().isEmpty() || note.key().equals(first.key())
        ? note.file() + (note.line() > 0 ? ":" + note.line() : "")
        : note.key();
  }

  public boolean confirm(String question) {
    return ask(question + " [y/N]").matches("(?i)y|yes");
  }

  /** Returns the typed line, which is empty at the end of the input. */
  public String ask(String question) {
    out.print(Printable.line(question) + " ");
    out.flush();
    try {
      String answer = new BufferedReader(new InputStreamReader(in, UTF_8)).readLine();
      return answer == null ? "" : answer.strip();
    } catch (IOException _) {
      return "";
    }
  }

  /** For what cannot be undone: a script must say that it means it. */
  public void requireConsent(String question) {
    if (!interactive) {
      throw new Failure("nothing was changed: without a terminal, confirm with --yes");
    }
    if (!confirm(question)) {
      throw new Failure("cancelled: nothing was changed");
    }
  }
}
