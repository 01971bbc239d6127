package dev.waggle.model.meta;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored author of a change, with the person that its client has named: {@code uid 0 (for
 * anna) @ NODE} or {@code client ci (for anna)}. Nothing proves that name, so it decides nothing.
 * It stands in the middle, because readers of 0.6 look for the caller first and for the node last.
 */
public final class Actor {
  private static final int MAX_LENGTH = 64;

  private static final Pattern CLIENT = Pattern.compile("(uid \\d+|client [\\w.-]+)((?: @ .+)?)");
  static final Pattern NAMED = Pattern.compile(" \\(for (\\S+)\\)");

  private Actor() {}

  /** Limits a name. Without spaces, parentheses and {@code @} it cannot pass for a caller. */
  public static String asPerson(String name) {
    String safe = name.replaceAll("[^\\w./-]", "_").replaceFirst("^[_./-]+", "");
    return safe.substring(0, Math.min(safe.length(), MAX_LENGTH));
  }

  /** Adds the person to an API client. Ignores a name that is malformed or tells nothing new. */
  public static String withPerson(String caller, @Nullable String person) {
    Matcher client = CLIENT.matcher(caller);
    return person != null
            && !person.isEmpty()
            && person.equals(asPerson(person))
            && !person.equals("root")
            && !caller.equals("client " + person)
            && client.matches()
        ? client.group(1) + " (for " + person + ")" + client.group(2)
        : caller;
  }

  /** Returns the caller without the person. Only this may be compared. */
  public static String authenticated(String actor) {
    return NAMED.matcher(actor).replaceFirst("");
  }
}
