package dev.waggle.node;

/** Waggle's own version, from the POM. It is shown, and orders recipes. Nodes compare formats. */
public final class WaggleVersion {
  public static final String TEXT = ResourceText.read(WaggleVersion.class, "version").strip();

  private WaggleVersion() {}
}
