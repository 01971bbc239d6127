package dev.waggle.cli.top;

import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A terminal's window, which {@code --watch} draws anew. */
record Screen(int rows, int columns) {
  static final String CLEAR = "\033[H\033[J";

  /** From what {@code stty size} prints. A terminal without a size says {@code 0 0}. */
  static Optional<Screen> of(String size) {
    return Optional.of(size)
        .filter(text -> text.matches("[1-9]\\d{0,4} [1-9]\\d{0,4}"))
        .map(text -> text.split(" ", 2))
        .map(both -> new Screen(Integer.parseInt(both[0]), Integer.parseInt(both[1])));
  }

  /** Cuts the end, because scrolling would hide the largest users. */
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
