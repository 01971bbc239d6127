package dev.waggle.manager.core.session;

/**
 * A request to open a link.
 *
 * @param code what the link has after {@code #}
 * @param secure whether the page came over HTTPS; behind a proxy only the page knows that
 */
public record SignIn(String code, boolean secure) {
  @Override
  public String toString() {
    return "SignIn[***]";
  }
}
