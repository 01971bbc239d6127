package dev.waggle.model.values;

/** Where the Compose files use a variable or a file. */
public enum ValueUse {
  /** In an {@code x-} extension of the root, where it only matters whether it is set. */
  EXTENSION,
  SECRET,
  /** In what a stack's key may change: the environment, the command, the health check, a config. */
  FREE,
  IMAGE,
  BUILD,
  /** It chooses Compose files, env files or profiles. */
  CHOICE,
  OTHER;

  public static ValueUse ofServiceKey(String key) {
    return switch (key) {
      case "image" -> IMAGE;
      case "build" -> BUILD;
      case "environment", "command", "entrypoint", "healthcheck" -> FREE;
      default -> OTHER;
    };
  }
}
