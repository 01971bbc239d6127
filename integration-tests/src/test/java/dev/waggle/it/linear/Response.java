package dev.waggle.it.linear;

import java.util.List;

/**
 * What a client got.
 *
 * @param id of the config that was created, else empty
 * @param configs that a read or list has shown
 * @param error the text of a failure or of an unknown outcome, for diagnosis
 */
public record Response(Outcome outcome, String id, List<Shown> configs, String error) {
  public Response {
    configs = List.copyOf(configs);
  }

  /** How a call ended. The first four say something about the state, and are checked. */
  public enum Outcome {
    OK,
    /** The name is taken. */
    EXISTS,
    MISSING,
    /** The version is not the current one. */
    CONFLICT,
    /**
     * Never carried out: no leader, not a manager, nobody listens. Also any read without result.
     */
    FAILED,
    /** A write that may take effect once, at any time after it began, or never. */
    UNKNOWN;

    public boolean isDecided() {
      return this != FAILED && this != UNKNOWN;
    }
  }

  /** A config in a response. */
  public record Shown(String name, String id, long version, long value) {}

  public static Response of(Outcome outcome) {
    return new Response(outcome, "", List.of(), "");
  }

  public static Response created(String id) {
    return new Response(Outcome.OK, id, List.of(), "");
  }

  public static Response showing(List<Shown> configs) {
    return new Response(Outcome.OK, "", configs, "");
  }

  public static Response undecided(Outcome outcome, String error) {
    return new Response(outcome, "", List.of(), error);
  }
}
