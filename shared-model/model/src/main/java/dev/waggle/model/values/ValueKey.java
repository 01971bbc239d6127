package dev.waggle.model.values;

import java.util.Comparator;
import java.util.Set;

/**
 * Names a value: a line of an env file, a secret's file, or a variable that came from a shell.
 *
 * @param file empty for a shell's variable
 * @param name empty for a secret's file
 */
public record ValueKey(String file, String name) implements Comparable<ValueKey> {
  /** The choice of {@code -c}, {@code --env-file} and {@code --profile} is stored as these. */
  public static final String FILES = "COMPOSE_FILE";

  public static final String ENV_FILES = "COMPOSE_ENV_FILES";
  public static final String PROFILES = "COMPOSE_PROFILES";

  private static final Comparator<ValueKey> ORDER =
      Comparator.comparing(ValueKey::file).thenComparing(ValueKey::name);

  private static final Set<String> AMBIENT =
      Set.of("HOME PWD USER LOGNAME UID GID HOSTNAME PATH SHELL TERM LANG TMPDIR CI".split(" "));

  public static ValueKey shell(String name) {
    return new ValueKey("", name);
  }

  public static ValueKey wholeFile(String path) {
    return new ValueKey(path, "");
  }

  /** Whether each shell has a value of its own for it, which nobody has chosen. */
  public static boolean isAmbient(String variable) {
    return AMBIENT.contains(variable);
  }

  public boolean isShell() {
    return file.isEmpty();
  }

  public boolean isWholeFile() {
    return name.isEmpty();
  }

  public String shortName() {
    return isWholeFile() ? file : name;
  }

  /** As {@code waggle stack env} takes it: {@code TAG}, {@code web.env:PORT} or {@code tls.key}. */
  public String label() {
    return isShell() || isWholeFile() ? shortName() : file + ":" + name;
  }

  @Override
  public int compareTo(ValueKey other) {
    return ORDER.compare(this, other);
  }
}
