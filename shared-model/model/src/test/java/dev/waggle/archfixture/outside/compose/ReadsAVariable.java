package dev.waggle.archfixture.outside.compose;

/** Planted: a loader that looks at the manager's environment. */
public final class ReadsAVariable {
  public boolean isSet(String name) {
    return System.getenv(name) != null;
  }
}
