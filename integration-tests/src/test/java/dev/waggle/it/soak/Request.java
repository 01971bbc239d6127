package dev.waggle.it.soak;

import java.time.Instant;

/**
 * One client request and its result.
 *
 * @param machine the machine whose published port was called
 * @param row the row that it wrote, or 0
 * @param text the {@link Release} that answered, or the error
 */
record Request(Instant start, Instant end, int machine, long row, boolean ok, String text) {
  /** Parses a line of {@code clients.py}. */
  static Request parse(String line) {
    String[] words = line.split(" ", 6);
    return new Request(
        Instant.ofEpochMilli(Long.parseLong(words[0])),
        Instant.ofEpochMilli(Long.parseLong(words[1])),
        Integer.parseInt(words[2]),
        Long.parseLong(words[3]),
        words[4].equals("ok"),
        words[5]);
  }
}
