package dev.waggle.node;

/** Waggle's own version, from the POM. It is for display: nodes compare formats, never this. */
public final class WaggleVersion {
  public static final String TEXT = ResourceText.read(WaggleVersion.class, "version").strip();

  private WaggleVersion() {}
}
