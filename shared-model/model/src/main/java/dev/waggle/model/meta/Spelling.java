package dev.waggle.model.meta;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.IntStream;

/** Suggests corrections for mistyped names. */
public final class Spelling {
  private static final int MAX_LENGTH = 40;

  private Spelling() {}

  /** Returns the closest known name, ignoring case. {@code known} must not be empty. */
  public static String nearest(String typed, Collection<String> known) {
    String start = Printable.cut(typed, MAX_LENGTH).toLowerCase(Locale.ROOT);
    return Collections.min(known, Comparator.comparingInt(name -> distance(start, name)));
  }

  /** The Levenshtein distance. */
  public static int distance(String one, String other) {
    int[] row = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 0; i < one.length(); i++) {
      int diagonal = row[0]++;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (one.charAt(i) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[other.length()];
  }
}
