package dev.waggle.model.api;

/** The Docker version that a node reports to API clients. */
public final class EngineVersion {
  /** Looks like a Docker version, since tools parse it. */
  public static final String TEXT = "28.5.0+waggle";

  /** The {@code Server} header of every answer. */
  public static final String SERVER = "Docker/" + TEXT + " (linux)";

  private EngineVersion() {}
}
