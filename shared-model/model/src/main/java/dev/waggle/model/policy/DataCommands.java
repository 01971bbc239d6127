package dev.waggle.model.policy;

import dev.waggle.model.meta.ShellWord;

/** The commands that messages advise for a copy of a volume or path. */
public final class DataCommands {
  private DataCommands() {}

  /** Removes nothing but an old copy, whenever it is typed. */
  public static String removeOld(String name, String node) {
    return "waggle volume rm --old --node " + ShellWord.quoted(node) + " " + ShellWord.quoted(name);
  }

  /** Asks first, unless it is an old copy. */
  public static String remove(String name, String node) {
    return "waggle volume rm --node " + ShellWord.quoted(node) + " " + ShellWord.quoted(name);
  }

  public static String reset(String name) {
    return "waggle volume reset " + ShellWord.quoted(name);
  }

  public static String resetNode(String node) {
    return "waggle volume reset --node " + ShellWord.quoted(node);
  }

  public static String recover(String node) {
    return "waggle volume recover --node " + ShellWord.quoted(node);
  }

  public static String reuse(String name) {
    return "waggle volume reuse " + ShellWord.quoted(name);
  }
}
