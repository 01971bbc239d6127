package dev.waggle.it.compat;

import java.util.ArrayList;
import java.util.List;

/**
 * What a swarm answered to the commands of one script, in their order.
 *
 * @param complete whether it got to the script's end
 */
public record Answers(List<Answer> answers, boolean complete) {
  /**
   * The answer to one command.
   *
   * @param title the line number and the command in the script
   * @param raw the client's output, for diagnosis; empty in a recording
   * @param lines the normalized lines that are compared
   */
  public record Answer(String title, String raw, List<String> lines) {
    public Answer {
      lines = List.copyOf(lines);
    }
  }

  public Answers {
    answers = List.copyOf(answers);
  }

  /** Returns the answer to that command. Fails if the script stopped before it. */
  public Answer answer(int index) {
    if (index >= answers.size()) {
      throw new AssertionError("this swarm did not get as far");
    }
    return answers.get(index);
  }

  /** Formats all answers for diagnosis. */
  public String text() {
    List<String> lines = new ArrayList<>();
    for (Answer answer : answers) {
      lines.add("=== " + answer.title());
      lines.add(answer.raw().stripTrailing());
      lines.add("--- compared:");
      answer.lines().forEach(line -> lines.add("   " + line));
    }
    return String.join("\n", lines) + "\n";
  }
}
