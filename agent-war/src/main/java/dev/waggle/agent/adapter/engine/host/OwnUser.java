package dev.waggle.agent.adapter.engine.host;

/** The user that this JVM runs as. Uses the uid: user 0 may not be named root, or have no name. */
public final class OwnUser {
  private static final String LINE = "Uid:";
  private static final int EFFECTIVE = 2;

  private static final int NONE = -1;

  private OwnUser() {}

  public static boolean isRoot() {
    return uid() == 0;
  }

  /** Returns the effective uid, comparable to {@code unix:uid}; -1 without {@code /proc}. */
  public static int uid() {
    return Proc.HOST
        .read(ProcessHandle.current().pid(), "status")
        .flatMap(status -> status.lines().filter(line -> line.startsWith(LINE)).findFirst())
        .map(line -> Integer.parseUnsignedInt(line.split("\\s+")[EFFECTIVE]))
        .orElse(NONE);
  }
}
