package dev.waggle.model.template;

/** A template cannot be parsed or executed. The message is that of Go's text/template. */
public final class TemplateException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String PREFIX = "template: " + Template.NAME + ":";

  private final boolean limit;

  private TemplateException(String message, boolean limit) {
    super(message);
    this.limit = limit;
  }

  /**
   * @param message a byte string that begins with the position
   */
  static TemplateException invalid(String message) {
    return new TemplateException(PREFIX + Utf8.text(message), false);
  }

  static TemplateException limit(String message) {
    return new TemplateException(PREFIX + " " + message, true);
  }

  boolean isLimit() {
    return limit;
  }

  /** Returns a copy whose message has a prefix that names the failing field. */
  TemplateException withPrefix(String prefix) {
    return new TemplateException(prefix + text(), limit);
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
