package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;

/**
 * The result of one request of {@code tools/traffic}. For a lost one, service, node, task and
 * client are those of the last answer on its connection, or empty.
 *
 * @param error why it was lost; empty if it was answered
 * @param client the address that the server saw
 */
record Reply(
    Instant began,
    String target,
    String error,
    String service,
    String node,
    String task,
    String client) {
  static Reply of(String line) {
    String[] fields = line.split("\t", -1);
    String[] words = (fields[3] + "   ").split(" ", -1);
    Instant began = Instant.ofEpochMilli((long) (Double.parseDouble(fields[0]) * 1000));
    return new Reply(began, fields[1], fields[2], words[0], words[1], words[2], words[3]);
  }

  boolean lost() {
    return !error.isEmpty();
  }

  /** Parses a client's output and asserts that every request was answered. */
  static List<Reply> answered(String output) {
    List<Reply> replies = output.lines().map(Reply::of).toList();
    assertThat(replies)
        .isNotEmpty()
        .filteredOn(Reply::lost)
        .as("lost of %d", replies.size())
        .isEmpty();
    return replies;
  }
}
