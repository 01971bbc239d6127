package dev.waggle.manager.adapter.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A disk in memory and the cache in front of it: it can be full, and what was never forced outlives
 * the process, but not the power.
 */
public final class SimulatedDisk implements LogFiles {
  /** With a key that opens every log of these tests. */
  public static final LogCipher CIPHER = LogCipher.of(Map.of(1, new byte[32]));

  private final TreeMap<String, byte[]> files = new TreeMap<>();
  private final TreeMap<String, byte[]> unforced = new TreeMap<>();
  private boolean full;
  private boolean forceFails;
  private boolean appendsLinger;
  private String forgotten = "";
  private int writesLeft = Integer.MAX_VALUE;
  private UnaryOperator<byte[]> tear = written -> new byte[0];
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
   * From now on bytes are written, but the disk does not take them.
   *
   * @param appendsLinger whether they are found after a restart all the same
   */
  public void forceFails(boolean appendsLinger) {
    forceFails = true;
    this.appendsLinger = appendsLinger;
  }

  /** That file is never forced, whatever is asked: its last content is lost with the power. */
  public void forgets(String name) {
    forgotten = name;
  }

  /** What was only noted is on the disk now. */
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

  /** The power goes after so many more writes; {@link #powerBack} ends that. */
  public void powerGoesAfter(int writes) {
    writesLeft = writes;
    killed = false;
  }

  /**
   * After so many more writes the process ends in the middle of one: the cache has it, the disk has
   * not. {@link #powerBack} starts the process again.
   */
  public void killsAfter(int writes) {
    writesLeft = writes;
    killed = true;
  }

  /** From now on a start believes that the disk has what the cache gives it. */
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

  /** What is on the disk of the bytes of an append during which the power goes. */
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
  public void adopt(String name) throws IOException {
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
  public void note(String name, ByteBuffer content) throws IOException {
    write();
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    unforced.put(name, bytes);
  }

  @Override
  public void close() {}
}
