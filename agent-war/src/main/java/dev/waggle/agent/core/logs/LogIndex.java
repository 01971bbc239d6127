package dev.waggle.agent.core.logs;

import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The kept logs of a node, by service. It decides which of them go. */
public final class LogIndex {
  /**
   * Each file costs its share of the size limit, so a crash loop cannot use up memory or inodes.
   */
  private static final int MAX_FILES = 50_000;

  private static final int BLOCK_BYTES = 4 << 10;

  private static final Comparator<LogPiece> OLDEST_FIRST =
      Comparator.comparingLong(LogPiece::lastNanos)
          .thenComparingLong(LogPiece::firstNanos)
          .thenComparing(piece -> piece.origin().task());

  private final Map<String, Share> shares = new TreeMap<>();

  /** The files of one service. Never empty. */
  private static final class Share {
    private final NavigableSet<LogPiece> pieces = new TreeSet<>(OLDEST_FIRST);
    private long bytes;

    long cost(long perFile) {
      return bytes + perFile * pieces.size();
    }
  }

  public void add(LogPiece piece) {
    Share share = shares.computeIfAbsent(key(piece.origin()), _ -> new Share());
    share.bytes += share.pieces.add(piece) ? piece.bytes() : 0;
  }

  public List<LogPiece> all(Predicate<LogOrigin> wanted) {
    return shares.values().stream()
        .flatMap(share -> share.pieces.stream())
        .filter(piece -> wanted.test(piece.origin()))
        .toList();
  }

  /** Oldest first. */
  public List<LogPiece> of(LogOrigin task) {
    return shares.getOrDefault(key(task), new Share()).pieces.stream()
        .filter(piece -> piece.origin().task().equals(task.task()))
        .toList();
  }

  /** The time of the newest line in the file that expires next; the largest number if none does. */
  public long oldestNanos() {
    return shares.values().stream()
        .mapToLong(share -> share.pieces.first().lastNanos())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Takes out what the user no longer wants kept. */
  public List<LogPiece> takeForbidden(LogRules rules) {
    List<LogPiece> forbidden = all(origin -> !rules.allows(origin));
    forbidden.forEach(this::remove);
    return forbidden;
  }

  public List<LogPiece> takeOlderThan(long nanos) {
    List<LogPiece> expired =
        shares.values().stream()
            .flatMap(share -> share.pieces.stream().takeWhile(piece -> piece.lastNanos() < nanos))
            .toList();
    expired.forEach(this::remove);
    return expired;
  }

  /**
   * Takes out files until the rest fits. The service that has most loses its oldest, so none loses
   * a line while it has less than an equal share.
   *
   * @param lackingBytes what the disk lacks of its reserve
   */
  public List<LogPiece> takeExcess(long maxSize, long lackingBytes) {
    long perFile = Math.max(BLOCK_BYTES, maxSize / MAX_FILES);
    long cost = shares.values().stream().mapToLong(share -> share.cost(perFile)).sum();
    List<LogPiece> excess = new ArrayList<>();
    for (long freed = 0; !shares.isEmpty() && (cost > maxSize || freed < lackingBytes); ) {
      LogPiece oldest =
          Collections.max(shares.values(), Comparator.comparingLong(share -> share.cost(perFile)))
              .pieces
              .first();
      remove(oldest);
      excess.add(oldest);
      cost -= oldest.bytes() + perFile;
      freed += Math.max(BLOCK_BYTES, oldest.bytes());
    }
    return excess;
  }

  private void remove(LogPiece piece) {
    shares.computeIfPresent(
        key(piece.origin()),
        (_, share) -> {
          share.pieces.remove(piece);
          share.bytes -= piece.bytes();
          return share.pieces.isEmpty() ? null : share;
        });
  }

  private static String key(LogOrigin origin) {
    return origin.stack() + "/" + origin.service();
  }
}
