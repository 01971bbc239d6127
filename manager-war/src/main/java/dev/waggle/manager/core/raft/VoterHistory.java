package dev.waggle.manager.core.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The configurations of a log by index ({@link RaftRules} R9): the newest counts, committed or not.
 * Internal entries carry the whole list of voters, so that none depends on what was given at the
 * start. Each term begins with such an entry, which repeats the configuration.
 */
public final class VoterHistory {
  private static final int FORMAT = 1;

  private final TreeMap<Long, List<String>> byIndex = new TreeMap<>();

  /**
   * @param initial the voters from the identity file, used until the log has a configuration
   */
  public VoterHistory(List<String> initial) {
    byIndex.put(0L, List.copyOf(initial));
  }

  /** Reads all that a log holds: its snapshot's configuration and its internal entries. */
  public void load(RaftLog log) {
    byIndex.tailMap(0L, false).clear();
    log.snapshot().ifPresent(s -> byIndex.put(s.index(), s.voters()));
    for (long index = log.base() + 1; index <= log.lastAppended(); index++) {
      onAppend(index, log.entry(index));
    }
  }

  void onAppend(long index, LogEntry entry) {
    if (entry.internal()) {
      byIndex.put(index, decode(entry));
    }
  }

  void onAppend(long first, List<LogEntry> entries) {
    long index = first;
    for (LogEntry entry : entries) {
      onAppend(index++, entry);
    }
  }

  void truncateFrom(long index) {
    byIndex.tailMap(index, true).clear();
  }

  /** Overrides the log's configuration, for --force-new-cluster (R11). */
  void force(long lastIndex, List<String> voters) {
    byIndex.put(lastIndex, List.copyOf(voters));
  }

  public List<String> newest() {
    return byIndex.lastEntry().getValue();
  }

  /** Index of the newest configuration, 0 if it is only the given one. */
  long newestIndex() {
    return byIndex.lastKey();
  }

  List<String> at(long index) {
    return byIndex.floorEntry(index).getValue();
  }

  /** All members of any configuration from {@link #at} on. */
  SortedSet<String> since(long index) {
    SortedSet<String> all = new TreeSet<>();
    byIndex.tailMap(byIndex.floorKey(index), true).values().forEach(all::addAll);
    return all;
  }

  /** Like {@link #at}, but empty if only the identity file's list applies. */
  List<String> inLogAt(long index) {
    return byIndex.floorKey(index) == 0 ? List.of() : at(index);
  }

  public static LogEntry entry(long term, List<String> voters) {
    List<byte[]> ids = voters.stream().map(id -> id.getBytes(StandardCharsets.UTF_8)).toList();
    ByteBuffer out =
        ByteBuffer.allocate(5 + ids.stream().mapToInt(id -> Short.BYTES + id.length).sum());
    out.put((byte) FORMAT).putInt(ids.size());
    ids.forEach(id -> out.putShort((short) id.length).put(id));
    return new LogEntry(term, out.array(), true);
  }

  private static List<String> decode(LogEntry entry) {
    ByteBuffer in = ByteBuffer.wrap(entry.payload());
    RaftStartException.requireKnown("entries (configuration)", in.get(), FORMAT);
    List<String> voters = new ArrayList<>();
    for (int i = in.getInt(); i > 0; i--) {
      byte[] id = new byte[in.getShort()];
      in.get(id);
      voters.add(new String(id, StandardCharsets.UTF_8));
    }
    return List.copyOf(voters);
  }
}
