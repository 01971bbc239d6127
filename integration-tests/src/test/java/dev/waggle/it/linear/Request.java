package dev.waggle.it.linear;

/**
 * What a client sent. Components that its kind does not have are empty or 0.
 *
 * @param value the label value to write; unique within a history, and never 0
 * @param version that an earlier response has shown for this name
 * @param id that an earlier response has shown for this name
 */
public record Request(Kind kind, String name, long value, long version, String id) {
  public enum Kind {
    CREATE,
    UPDATE,
    REMOVE,
    READ,
    LIST;

    public boolean writes() {
      return this != READ && this != LIST;
    }
  }

  public static Request create(String name, long value) {
    return new Request(Kind.CREATE, name, value, 0, "");
  }

  public static Request update(String name, long version, long value) {
    return new Request(Kind.UPDATE, name, value, version, "");
  }

  public static Request remove(String name, String id) {
    return new Request(Kind.REMOVE, name, 0, 0, id);
  }

  public static Request read(String name) {
    return new Request(Kind.READ, name, 0, 0, "");
  }

  /** Lists all configs of the call's group. */
  public static Request list() {
    return new Request(Kind.LIST, "", 0, 0, "");
  }
}
