package dev.waggle.model.net;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names that a network of the swarm may have in an engine. */
public final class EngineNetworkNames {
  private static final int ID_PREFIX_LENGTH = 12;
  private static final Pattern WITH_ID = Pattern.compile("(.+)-waggle-([0-9a-z]{25})");

  /** The swarm network's name and id, as parsed from a {@link #withId} name. */
  public record NameAndId(String name, String id) {}

  private EngineNetworkNames() {}

  /**
   * Returns the default name. Ingress must sort last, because engines before 28 resolve a
   * container's name in the order of its networks' names, and tasks cannot connect over ingress.
   */
  public static String preferred(String name, boolean ingress) {
    return ingress ? "zz-" + name : name;
  }

  /** The fallback name, used if the preferred name is taken on the engine. */
  public static String fallback(String preferred, String id) {
    return preferred + "-" + id.substring(0, Math.min(ID_PREFIX_LENGTH, id.length()));
  }

  /** A name that embeds the id, because an engine refuses labels with {@code ConfigFrom}. */
  public static String withId(String name, String id) {
    return name + "-waggle-" + id;
  }

  public static Optional<NameAndId> parse(String engineName) {
    Matcher name = WITH_ID.matcher(engineName);
    return name.matches()
        ? Optional.of(new NameAndId(name.group(1), name.group(2)))
        : Optional.empty();
  }

  public static List<String> all(String name, String id, boolean ingress) {
    String preferred = preferred(name, ingress);
    return List.of(preferred, fallback(preferred, id), withId(name, id));
  }
}
