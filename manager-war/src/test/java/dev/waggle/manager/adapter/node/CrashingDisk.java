package dev.waggle.manager.adapter.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Simulates kill -9 after a number of disk operations. An interrupted write is half done. */
final class CrashingDisk extends QuickDisk {
  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private int left;

  CrashingDisk(int steps) {
    this.left = steps;
  }

  private boolean isLast() {
    return left-- == 0;
  }

  private void step() {
    if (isLast()) {
      throw new Crash();
    }
  }

  @Override
  public void create(Path file, byte[] bytes) throws IOException {
    if (isLast()) {
      Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
      throw new Crash();
    }
    super.create(file, bytes);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    step();
    super.rename(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    step();
    super.delete(file);
  }

  @Override
  public void sync(Path directory) throws IOException {
    step();
    super.sync(directory);
  }
}
