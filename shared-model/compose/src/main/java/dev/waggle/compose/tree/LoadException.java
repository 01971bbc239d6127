package dev.waggle.compose.tree;

/** A fatal error that ends the load, as further notes would mislead. It becomes a note. */
public final class LoadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Node at;

  public LoadException(Node at, String text) {
    super(text, null, false, false);
    this.at = at;
  }

  public void addTo(Notes notes) {
    notes.error(at, String.valueOf(getMessage()));
  }
}
