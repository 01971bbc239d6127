package dev.waggle.manager.core.commands.session;

/**
 * A request to open a link.
 *
 * @param code what the link has after {@code #}
 * @param secure whether the page came over HTTPS; behind a proxy only the page knows that
 * @param loopback whether a page asks that came over plain HTTP from its own machine
 */
public record SignIn(String code, boolean secure, boolean loopback) {
  @Override
  public String toString() {
    return "SignIn[***]";
  }
}
