package dev.waggle.agent.adapter.engine.host;

/** Whom this JVM runs as. By number: user 0 may be called other than root, and a user nothing. */
public final class OwnUser {
  private static final String LINE = "Uid:";
  private static final int EFFECTIVE = 2;

  /** What the kernel gives to nobody. */
  private static final int NONE = -1;

  private OwnUser() {}

  public static boolean isRoot() {
    return number() == 0;
  }

  /** As {@code unix:uid} of a file has it; nobody's where there is no {@code /proc}. */
  public static int number() {
    return Proc.HOST
        .read(ProcessHandle.current().pid(), "status")
        .flatMap(status -> status.lines().filter(line -> line.startsWith(LINE)).findFirst())
        .map(line -> Integer.parseUnsignedInt(line.split("\\s+")[EFFECTIVE]))
        .orElse(NONE);
  }
}
