package dev.waggle.archfixture.outside.compose;

/** Planted: a loader that looks at the manager's disk. */
public final class ReadsAFile {
  public boolean exists(String path) {
    return new java.io.File(path).exists();
  }
}
