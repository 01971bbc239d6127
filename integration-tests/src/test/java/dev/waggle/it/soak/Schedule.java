package dev.waggle.it.soak;

import dev.waggle.it.soak.Event.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The events of a seed: an opening, rounds for as long as there is time, and a closing. */
final class Schedule {
  /**
   * A blackout restarts every node, so a later one would hide what has leaked. It follows the move,
   * whose copy must be fsynced by then. Later the primary may be on a machine that is spared.
   */
  static final List<Event> OPENING =
      fixed(Kind.ROTATE_CA, Kind.FILL_REVISIONS, Kind.MOVE_VOLUME, Kind.BLACKOUT, Kind.CUT_PRIMARY);

  /** Before each measurement: a node's first renewal loads 4 MB of classes and their manifest. */
  static final List<Event> LEVELLING = fixed(Kind.ROTATE_CA);

  /** A rotation renews all certificates, so with one in the rounds none would grow old. */
  static final List<Event> CLOSING = fixed(Kind.RENEW_CERTIFICATES);

  private static final List<Kind> REPEATED =
      Stream.of(Kind.values())
          .filter(kind ->
              Stream.concat(OPENING.stream(), CLOSING.stream()).noneMatch(is -> is.kind() == kind))
          .toList();

  private final Random random;

  Schedule(long seed) {
    random = new Random(seed);
  }

  private static List<Event> fixed(Kind... kinds) {
    return Stream.of(kinds).map(kind -> new Event(kind, 0)).toList();
  }

  /** Returns each repeatable kind of event once, in random order. */
  List<Event> nextRound() {
    List<Kind> kinds = new ArrayList<>(REPEATED);
    Collections.shuffle(kinds, random);
    return kinds.stream().map(kind -> new Event(kind, random.nextInt(Integer.MAX_VALUE))).toList();
  }
}
