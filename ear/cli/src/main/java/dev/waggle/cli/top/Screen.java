package dev.waggle.cli.top;

import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The size of the terminal that {@code --watch} redraws. */
record Screen(int rows, int columns) {
  static final String CLEAR = "\033[H\033[J";

  /** Parses the output of {@code stty size}. Empty for {@code 0 0}, which means unknown. */
  static Optional<Screen> of(String size) {
    return Optional.of(size)
        .filter(text -> text.matches("[1-9]\\d{0,4} [1-9]\\d{0,4}"))
        .map(text -> text.split(" ", 2))
        .map(both -> new Screen(Integer.parseInt(both[0]), Integer.parseInt(both[1])));
  }

  /** Truncates the lines to the screen, because scrolling would hide the top consumers. */
  List<String> fit(List<String> lines) {
    List<String> shown = new ArrayList<>();
    int free = rows - 2; // for the note and the cursor
    for (String line : lines) {
      free -= 1 + (line.length() - 1) / columns;
      if (free < 0) {
        shown.add(
            "and " + Words.count(lines.size() - shown.size(), "more line") + ": try --limit 5");
        break;
      }
      shown.add(line);
    }
    return shown;
  }
}
