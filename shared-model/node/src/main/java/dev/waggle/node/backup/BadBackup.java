package dev.waggle.node.backup;

/** The reason why a file cannot be restored, in one line that says what to do. */
public final class BadBackup extends Exception {
  private static final long serialVersionUID = 1L;

  public BadBackup(String why) {
    super(why);
  }

  public String why() {
    return String.valueOf(getMessage());
  }
}
