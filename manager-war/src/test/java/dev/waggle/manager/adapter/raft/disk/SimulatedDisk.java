package dev.waggle.manager.adapter.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * An in-memory disk with a page cache. It can be full. Data that was not fsynced survives a process
 * crash, but not a power cut.
 */
public final class SimulatedDisk implements LogFiles {
  /** The cipher of every log in these tests. */
  public static final LogCipher CIPHER = LogCipher.of(Map.of(1, new byte[32]));

  private final TreeMap<String, byte[]> files = new TreeMap<>();
  private final TreeMap<String, byte[]> unforced = new TreeMap<>();
  private boolean full;
  private boolean forceFails;
  private boolean appendsLinger;
  private String forgotten = "";
  private int writesLeft = Integer.MAX_VALUE;
  private UnaryOperator<byte[]> tear = _ -> new byte[0];
  private boolean killed;
  private boolean forcesAtStart = true;
  private long forces;

  /** How many writes have waited for an fsync. */
  public long forces() {
    return forces;
  }

  /** Every write fails from now on. */
  public void fill() {
    full = true;
  }

  /**
   * Makes every further fsync fail.
   *
   * @param appendsLinger whether the appended bytes survive a restart anyway
   */
  public void forceFails(boolean appendsLinger) {
    forceFails = true;
    this.appendsLinger = appendsLinger;
  }

  /** Ignores fsync for this file, so that a power cut loses its latest content. */
  public void forgets(String name) {
    forgotten = name;
  }

  /** Flushes the file's cached content to the disk. */
  public void settle(String name) {
    if (unforced.containsKey(name)) {
      files.put(name, unforced.remove(name));
    }
  }

  public SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk();
    files.forEach((name, content) -> copy.files.put(name, content.clone()));
    unforced.forEach((name, content) -> copy.unforced.put(name, content.clone()));
    return copy;
  }

  /** Cuts the power after this many writes, until {@link #powerBack}. */
  public void powerGoesAfter(int writes) {
    writesLeft = writes;
    killed = false;
  }

  /**
   * Kills the process during the last of this many writes, which reaches the cache but not the
   * disk. {@link #powerBack} starts the process again.
   */
  public void killsAfter(int writes) {
    writesLeft = writes;
    killed = true;
  }

  /** Skips the fsync at startup, so that the log mistakes cached data for durable data. */
  public void forcesNothingAtStart() {
    forcesAtStart = false;
  }

  public boolean hasPower() {
    return writesLeft > 0;
  }

  public void powerBack() {
    full = false;
    forceFails = false;
    writesLeft = Integer.MAX_VALUE;
    if (!killed) {
      unforced.clear();
    }
    killed = false;
  }

  public byte[] get(String name) {
    return files.get(name);
  }

  public void put(String name, byte[] content) {
    files.put(name, content.clone());
    unforced.remove(name);
  }

  public void remove(String name) {
    files.remove(name);
    unforced.remove(name);
  }

  public void flip(String name, int offset) {
    byte[] content = files.get(name);
    content[offset < 0 ? content.length + offset : offset] ^= 1;
  }

  public void cut(String name, int bytes) {
    byte[] content = files.get(name);
    files.put(name, Arrays.copyOf(content, content.length - bytes));
  }

  private void write() throws IOException {
    if (full || writesLeft <= 0) {
      throw new IOException("No space left on device");
    }
    writesLeft--;
  }

  @Override
  public void force(String... names) {
    for (String name : names) {
      if (forcesAtStart && !name.equals(forgotten)) {
        settle(name);
      }
    }
  }

  /** Whether the process ends in this write. */
  private boolean endsNow() {
    return killed && writesLeft == 1 && !full;
  }

  private void dieWith(String name, byte[] content) throws IOException {
    unforced.put(name, content);
    writesLeft = 0;
    throw new IOException("killed");
  }

  private void force() throws IOException {
    forces++;
    if (forceFails) {
      throw new IOException("Input/output error");
    }
  }

  @Override
  public Optional<byte[]> read(String name) {
    return Optional.ofNullable(unforced.getOrDefault(name, files.get(name))).map(byte[]::clone);
  }

  /** Sets which bytes of an append reach the disk if the power fails during it. */
  public void tears(UnaryOperator<byte[]> left) {
    tear = left;
  }

  @Override
  public void append(String name, ByteBuffer bytes) throws IOException {
    byte[] added = new byte[bytes.remaining()];
    bytes.get(added);
    byte[] old = read(name).orElseThrow();
    if (endsNow()) {
      dieWith(name, joined(old, added));
    }
    if (writesLeft == 1) {
      files.put(name, joined(old, tear.apply(added)));
      unforced.remove(name);
      writesLeft = 0;
    }
    write();
    if (!forceFails || appendsLinger) {
      files.put(name, joined(old, added));
      unforced.remove(name);
    }
    force();
  }

  private static byte[] joined(byte[] one, byte[] other) {
    byte[] both = Arrays.copyOf(one, one.length + other.length);
    System.arraycopy(other, 0, both, one.length, other.length);
    return both;
  }

  @Override
  public void replace(String name, ByteBuffer content) throws IOException {
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    if (endsNow()) {
      dieWith(name, bytes);
    }
    write();
    force();
    unforced.remove(name);
    (name.equals(forgotten) && files.containsKey(name) ? unforced : files).put(name, bytes);
  }

  @Override
  public void stage(String name, ByteBuffer content) throws IOException {
    replace(name + ".staged", content);
  }

  @Override
  public void commitStaged(String name) throws IOException {
    write();
    files.put(name, files.remove(name + ".staged"));
  }

  @Override
  public void keepPrevious(String name) throws IOException {
    write();
    if (files.containsKey(name)) {
      files.put(name + ".prev", files.get(name));
    }
  }

  @Override
  public void overwriteUnsynced(String name, ByteBuffer content) throws IOException {
    write();
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    unforced.put(name, bytes);
  }

  @Override
  public void close() {}
}
